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
// Each file's name begins with its subject. The vocabulary is in record (a node's fields and how clients see them) and message (what
// goes into the rules and what comes out). flow has the provision state machine and the work that runs as a list of steps, and step
// has those steps. driver says what drivers can do, and hold why a node is in maintenance or doubt. The others are agent, bmc, boot,
// disk, firmware, identity, image, network and power. Words are those of Ironic's API: provision_state is ProvisionState.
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
