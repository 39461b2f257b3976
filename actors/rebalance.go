// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"github.com/asynkron/protoactor-go/actor"

	"ferrite/node"
)

// review makes an actor check whether its node still belongs here, and whether to resume another owner's open operation. It is sent
// when the View changes and every half minute.
type review struct{}

// Reconcile activates every wanted node that is not active, and lets go of every node that is not wanted any more (S3). It returns
// how many it activated.
func (f *Fleet) Reconcile() int {
	gained, _ := f.Rebalance()
	return gained
}

// Rebalance is like Reconcile, but also returns how many nodes were asked to leave. They leave once they are idle.
func (f *Fleet) Rebalance() (gained, left int) {
	var missing, asked, withAgents []string
	hasLost := f.losses.note(f.cfg.Members(), f.cfg.Clock())
	trust := f.cfg.Doubts.Trust() // it reads the clock
	f.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		wanted, here := f.cfg.Wanted(n), f.seatOf(n.UUID) != nil
		if hasLost && here && operationOf(n) != nil {
			withAgents = append(withAgents, n.UUID)
		}
		switch {
		case wanted && !here:
			missing = append(missing, n.UUID)
		case here && !wanted:
			left++
			asked = append(asked, n.UUID)
		case here && f.abandoned(n, trust):
			asked = append(asked, n.UUID)
		}
		return true
	})
	for _, uuid := range missing {
		f.ensure(uuid)
	}
	for _, uuid := range asked {
		f.post(uuid, nil, &review{})
	}
	for _, uuid := range withAgents {
		f.post(uuid, nil, &conductorLost{})
	}
	return len(missing), left
}

// Len is how many nodes are active here, whether or not their actors run.
func (f *Fleet) Len() int {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return len(f.seats)
}

// abandoned reports whether a node that is wanted here has an operation of another owner, who by S4 is not alive, or lacks the console
// that its user wants (N4), or is paused unattended or past its deadline, or has yet to record a change of doubt (L6).
func (f *Fleet) abandoned(n *node.Node, trust node.Trust) bool {
	if n.Intent != nil {
		return n.Intent.Owner.Incarnation != f.cfg.Self.Incarnation
	}
	if n.Forgotten() || trust.Awaits(n) {
		return true
	}
	if n.Paused != nil && (n.Owner.Incarnation != f.cfg.Self.Incarnation || n.Paused.Late(f.cfg.Clock())) {
		return true
	}
	return f.skills.ConsoleLost(n, f.cfg.Self) && f.live.Load().Policy.Off(n, "console") == "" && f.serial(n) == nil // tendLine restores lines
}

// inCharge reports whether the actor's node exists and is wanted here, and the actor is no guest.
func (a *nodeActor) inCharge() bool { return a.n != nil && !a.guest && a.f.cfg.Wanted(a.n) }

func (a *nodeActor) isAbandoned() bool { return a.f.abandoned(a.n, a.f.cfg.Doubts.Trust()) }

// reviewed resumes a former owner's open operation. For an unwanted node, see leave.
func (a *nodeActor) reviewed(c actor.Context) {
	a.orphan = false
	a.reload()
	if !a.inCharge() || !a.isAbandoned() || a.f.running.draining.Load() {
		return
	}
	onlyConsole := a.n.Intent == nil && a.n.Paused == nil && !a.f.cfg.Doubts.Trust().Awaits(a.n)
	if onlyConsole && a.waits() {
		return
	}
	a.outcome(c, &outcome{msg: node.Activated{}})
}

// waits reports whether the next attempt to restore the console is not due yet. The first one after a takeover never waits.
func (a *nodeActor) waits() bool {
	if a.n.Owner.Incarnation != a.f.cfg.Self.Incarnation {
		a.console.backoff = restoreBackoff{}
		return false
	}
	return !a.console.backoff.due()
}
