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
// # When the ramdisk boots
//
// A service or manual cleaning boots the ramdisk for a step of the agent, a RAID step, a wait without seconds, and a hold that has only
// holds and waits beside it. A cleaning also boots it for a firmware update. disable_ramdisk forbids all of that.
//
// A cleaning without the ramdisk ends with the machine off if it found the machine off or has changed the BIOS. A service leaves the power
// as its steps have left it.
//
//racelist:sequential
package flowplan
