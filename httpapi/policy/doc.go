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
// The package does no IO and is safe for concurrent use. The zero Principal is denied everything.
package policy
