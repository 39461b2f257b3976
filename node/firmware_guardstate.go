// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"time"
)

// Guard is what a node keeps of its BMC's work (S17). This file has its states and transitions, and package bmcwork says when they happen.
//
//	off --Record--> recorded --Raise--> raised --Forget--> named
//	off <--Forget-- recorded <--Lower-- raised <--Record-- named
//
// Lower also ends the state named, and Lift ends every state.
type Guard struct {
	Task      *BMCTask `json:",omitzero"` // nil = none is known
	RaisedFor string   `json:",omitzero"` // the step of a task that has outlived its flow, once that is announced; "" = none
}

// GuardState is the state of a Guard.
type GuardState string

// The states of a guard.
const (
	GuardOff      GuardState = "off"
	GuardRecorded GuardState = "recorded" // the BMC may have a task, which its flow follows
	GuardRaised   GuardState = "raised"   // the task has outlived its flow, and the node is in maintenance for it
	GuardNamed    GuardState = "named"    // only the step is known, as in a record of 0.2.0; it guards until the maintenance ends
)

// unknownStep stands for a step whose name a record has lost. The work is guarded all the same.
const unknownStep = "unknown"

// State returns the guard's state.
func (g *Guard) State() GuardState {
	switch {
	case g.HasTask() && g.RaisedFor != "":
		return GuardRaised
	case g.HasTask():
		return GuardRecorded
	case g.RaisedFor != "":
		return GuardNamed
	default:
		return GuardOff
	}
}

// HasTask reports whether a task is recorded.
func (g *Guard) HasTask() bool { return g.Task != nil }

// Record stores a new task, or news of the present one.
func (g *Guard) Record(t BMCTask) { g.Task = new(t.normal()) }

// Forget drops a task that is over for its flow.
func (g *Guard) Forget() { g.Task = nil }

// Raise notes that the task has outlived its flow. It reports whether that is new, and so has to be announced.
func (g *Guard) Raise() bool {
	if g.State() != GuardRecorded {
		return false
	}
	g.RaisedFor = cmp.Or(g.Task.Step, unknownStep)
	return true
}

// Lower ends the announcement together with the maintenance. A task stays.
func (g *Guard) Lower() { g.RaisedFor = "" }

// Lift ends the guard, on proof or on an operator's word.
func (g *Guard) Lift() { *g = Guard{} }

// NoteBoot records a start of the machine, in which staged work is written.
func (g *Guard) NoteBoot(now time.Time) {
	if !g.HasTask() {
		return
	}
	t := *g.Task
	t.Staged, t.Booted, t.BootEnded, t.BootUnsure = false, now, time.Time{}, false
	g.Record(t)
}

// NoteFailedSwitch records that a flow's power command for the task has failed, perhaps because the staged work has begun. again says
// that the task's driver is to repeat it.
func (g *Guard) NoteFailedSwitch(again bool) {
	if !g.HasTask() {
		return
	}
	t := *g.Task
	t.Staged, t.SwitchFailed = false, again
	g.Record(t)
}

// DoubtBoot records that the reboot behind the last NoteBoot has failed.
func (g *Guard) DoubtBoot() {
	if !g.HasTask() || g.Task.Booted.IsZero() {
		return
	}
	t := *g.Task
	t.BootUnsure = true
	g.Record(t)
}
