// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package gate decides what may be done to a machine. Permits decide who may do it (G1, ADR 69).
//
// Work declares its [Acts] and has an [Origin]. A machine has protections, which come from its node and from the nodes around it. One
// table, in table.go, says which protection stops which act from which origin. docs/development/PROTECTIONS.md is made from it.
//
// # Usage
//
//	pass, obstacles := gate.Check(n.UUID, gate.SwitchesOff, gate.Operator, protections)
//	if len(obstacles) > 0 {
//		return refusal(obstacles[0]) // the most serious one
//	}
//	permit, err := permits.Take(ctx, pass, ...)
//
// # Concurrency and failure
//
// The package is pure, knows nothing of nodes, and does not fail.
//
//racelist:sequential
package gate
