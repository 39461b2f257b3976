// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package gate decides what may be done to a machine. Permits decide who may do it (G1).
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
// # Design
//
// If each protection had its own list of requests, whatever a list forgot would count as harmless. So work declares its acts, and one table
// decides.
//
// The renewal of a permit does not ask the gate again, because the driver may be half done. A refusal has the text of the most serious
// obstacle, but the status that released clients expect. A project that enters a foreign BMC's address learns that it is taken, because the
// alternative is to let its first command through. Two nodes of one machine do not lock each other, so two requests that begin within
// milliseconds can miss each other.
//
//racelist:sequential
package gate
