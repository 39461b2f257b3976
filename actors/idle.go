// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/node"
)

// An idle actor stops, and the next message starts another on the same seat (S22). So each field of nodeActor either keeps the actor
// running (idle), or passes to the next one (keepsake), or means nothing while the node is idle.
//
// Only a message that an actor stays for may be sent to its PID, such as the answer to its commit. All others go to its seat.

// keepsake is what a stopped actor leaves to the next one. The record stays in the replica.
type keepsake struct {
	rev     node.Rev // of the record that the sweep and Lines have been given
	fence   fence
	heard   time.Time
	hasLine bool
	backoff restoreBackoff
}

// knows reports whether a message only repeats a record that the actor had.
func (k *keepsake) knows(m any) bool {
	change, is := m.(*changed)
	return is && change.n != nil && change.rev <= k.rev
}

// wake is the first message of an actor that follows a stopped one. The message that has caused it comes next.
type wake struct {
	uuid string
	seat *seat
	kept keepsake
}

// idleCheck ends the idle time. sent is the seat's count of messages at its beginning.
type idleCheck struct{ sent uint64 }

// wake continues where the last actor has stopped. Unlike an activation, it takes nothing over.
func (a *nodeActor) wake(m *wake) {
	a.uuid = m.uuid
	a.seat = m.seat
	a.fence = m.kept.fence
	a.heard = m.kept.heard
	a.console.hasLine = m.kept.hasLine
	a.console.backoff = m.kept.backoff

	n, exists := a.f.cfg.Store.Node(a.uuid)
	switch {
	case !exists:
		a.lost(nil)
	case n.Rev == m.kept.rev:
		a.n = n
	default:
		a.take(n)
		a.orphaned()
	}
}

// idle reports whether the actor has a node, and nothing to do for it.
func (a *nodeActor) idle() bool {
	switch {
	case a.n == nil, a.gone, a.guest: // retire or leave ends it
		return false
	case a.commit != nil, len(a.queue) > 0, !a.requests.empty():
		return false
	case operationOf(a.n) != nil: // running or paused; it needs effect and line
		return false
	case a.console.restoring(), a.cleanUp != nil, a.off.runs, a.watching, a.orphan:
		return false
	default:
		return !a.recovering || !a.f.outdated(a.n)
	}
}

// timeIdleness begins the idle time. Messages do not move its timer, so an actor stops one to two idle times after the last one.
func (a *nodeActor) timeIdleness(c actor.Context) {
	if a.idleTimer != nil || !a.idle() {
		return
	}
	self, root := c.Self(), a.f.system.Root
	check := &idleCheck{sent: a.seat.count()}

	wait := a.f.cfg.IdleTime
	if check.sent == 0 && !a.replicaLags() { // it has only activated its node, as tens of thousands do at a start
		wait = 0
	}
	a.idleTimer = time.AfterFunc(wait, func() { root.Send(self, check) })
}

// replicaLags reports whether the next actor might load an older record than this one has (R3).
func (a *nodeActor) replicaLags() bool { return a.f.cfg.Store.Applied() < a.n.Rev }

// stopIfIdle stops the actor if no message has come for the idle time. The counted messages were ahead of the check in the mailbox, and
// vacate fails after any other. So no message is left behind, and none has to be passed on.
func (a *nodeActor) stopIfIdle(c actor.Context, m *idleCheck) {
	a.idleTimer = nil
	if !a.idle() {
		return
	}

	kept := keepsake{rev: a.n.Rev, fence: a.fence, heard: a.heard, hasLine: a.console.hasLine, backoff: a.console.backoff}
	if a.replicaLags() || !a.seat.vacate(m.sent, kept) {
		a.timeIdleness(c)
		return
	}

	a.f.stats.actors.Add(-1)
	a.f.system.Root.Stop(c.Self()) // this overtakes the timeout of an answered request, which is all that may still come
}
