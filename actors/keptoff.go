// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/node"
)

// Pauses between the tries to switch off a machine that is kept off.
const (
	repeatOffFirst = 5 * time.Second
	repeatOffMost  = time.Minute
)

// offDue ends such a pause.
type offDue struct{}

// offClock times those tries.
type offClock struct {
	pause time.Duration // the last one
	runs  bool          // an offDue is on its way
}

// tendKeptOff schedules the next try. It follows the record and not an event, so it goes on after a restart or a takeover (P15).
func (a *nodeActor) tendKeptOff() {
	if a.n == nil || !a.n.KeptOff.Pending() {
		a.off.pause = 0
		return
	}
	if a.off.runs || !a.mayRepeatOff() {
		return
	}
	pause := repeatOffFirst
	if a.n.KeptOff.Stage == node.OffFailed { // any other try only asks the gate
		pause = min(max(2*a.off.pause, pause), repeatOffMost)
	}
	a.off = offClock{pause: pause, runs: true}
	f, self, uuid := a.f, a.seat, a.uuid
	time.AfterFunc(a.off.pause, func() { f.post(uuid, self, &offDue{}) })
}

func (a *nodeActor) mayRepeatOff() bool {
	if a.gone || !a.inCharge() || a.f.running.draining.Load() {
		return false
	}
	return a.commit == nil && a.n.Intent == nil && a.n.Quarantined == ""
}

// repeatOff makes that try, unless the node is busy: the end of that operation schedules the next one.
func (a *nodeActor) repeatOff(c actor.Context) {
	a.off.runs = false
	if a.mayRepeatOff() {
		a.outcome(c, &outcome{msg: node.RepeatOff{}})
	}
}

// withKeptOff returns the record of an operation with a protection that has been committed beside that operation.
func (f *Fleet) withKeptOff(n *node.Node) *node.Node {
	now, found := f.cfg.Store.Node(n.UUID)
	if !found || now.Rev <= n.Rev || now.KeptOff == nil {
		return n
	}
	n = n.Clone()
	n.KeptOff, n.StoredHolds = now.KeptOff, now.StoredHolds
	return n
}
