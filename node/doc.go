// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package node holds the record of one bare metal node, and the vocabulary of everything that works on it.
//
// This folder holds all that Ferrite knows and decides about nodes without asking anybody: the rules, what hangs on a node
// (inventory), and the reading of lists of machines (enroll).
//
// # Usage
//
// The packages below this folder build on each other in this order, and the compiler keeps that direction:
//
//	gate        which protection stops which act; it knows no nodes
//	node        the record, its states, messages, effects and steps, and what drivers declare
//	flowplan    what a provision request would do
//	protection  the protections of a machine, and the gate's answer in words
//	rules       Step: what a message does to a node
//
// Where to find what: words.go, node.go, message.go and decision.go are the vocabulary. fsm.go is the provision state machine, which
// docs/reference/fsm.md shows. parts.go has the steps that the conductor does itself, hooks.go lets drivers add parts to them, and stepplan.go
// stores the parts that remain. skills.go and hardware.go say what drivers can do, and which ones a node may have. guardstate.go,
// installation.go and cleanup.go have the state that outlives an operation, and internalinfo.go shows it to clients. Words are those of
// Ironic's API: provision_state is ProvisionState, and "power on" is PowerOn.
//
// # Concurrency
//
// A *Node is immutable once shared: the rules work on a copy. Maps inside are replaced, never written to.
//
// # Failure
//
// Nothing here touches a disk, a network or a clock. A refusal is an *Error, whose Kind says what the API answers.
//
//racelist:sequential
package node
