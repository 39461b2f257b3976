// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package protection derives the protections of a machine, asks the gate about them, and puts its answer into words (G1, G2).
//
// # Usage
//
//	obstacles := protection.Obstacles(&facts, n, request, plan, gate.Operator) // for a dry run
//	pass, obstacles := protection.Admit(&facts, n, effect)                     // before a command is sent
//	text := protection.Describe(n, obstacles)
//
// # Concurrency and failure
//
// The package is pure, and does not fail. It finds the nodes around a node through node.Kin.
//
//racelist:sequential
package protection
