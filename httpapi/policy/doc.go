// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package policy decides whether a caller may perform an action on a resource.
//
// The policy is one table, [Rules]. A row names an action and the least role that it needs in each of three positions: on the
// whole system, in the project that owns the resource, and in the project that leases it.
//
//	who := policy.Principal{Role: policy.Member, Project: "p1"}
//	policy.Must("node:set_power_state").Allows(who, policy.Target{Lessee: "p1"}) // true
//
// A site changes the table by settings and by the files of oslo.policy. [New] merges them into a [Policy], which binds each caller.
//
// The files are read as oslo.policy reads them: policy_file first, then the files of policy_dirs by name, and the last rule of a
// name wins. A rule inherits the override of its former name. What cannot be evaluated allows nobody, also below a "not".
//
// A test compares the table with the scoped defaults of Ironic 39.0. Besides the differences in docs/guides/AUTH.md, the role
// service in a project cannot use other projects' private runbooks, and its elevated access is limited to the domain of
// Ferrite's own account. A vendor step needs the role of a vendor method. last_error and reservation are not hidden while they
// are null, so that a lessee can wait for a node.
//
// The package does no IO and is safe for concurrent use. The zero Principal is denied everything.
//
// # Design
//
// Nearly all of Ironic's default rules fit such a row. A decision is then a few comparisons, and a refusal can name the missing role.
// Sites' files give rights that no row can express, so an expression replaces each row that they affect. Cached lists and open watches rely
// on verdicts that do not change, so a reload that changes the rules ends both. The API enforces visibility in its shared lookups and
// redaction in its encoder, so a new handler inherits both.
package policy
