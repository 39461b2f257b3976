// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package flowplan says what a provision request would do to a node, and what it needs for that (F1, ADR 55).
//
// # Usage
//
//	plan := flowplan.For(env, n, node.SetProvision{Verb: "provide"})
//	if err := plan.Refusal(); err != nil { ... }
//
// The rules start a flow from its plan, and validate, dry runs and the checks at other servers read the same plan.
//
// # Concurrency and failure
//
// The package is pure. What would make a flow fail is a Problem of the plan.
//
//racelist:sequential
package flowplan
