// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"math/rand/v2"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// A takeover brings thousands of serial lines at once. Each waits for a turn before its node is claimed and locked,
// so that the log and the nodes stay free for requests (N4).
const (
	restoreTurns = 32                     // that run at a time on one conductor
	longestTurn  = 250 * time.Millisecond // a slower restore goes on, but no longer holds up the others
	crowdPause   = 500 * time.Millisecond // a line that finds no free turn queues after once to twice this time
)

// restoreTurn tells an actor that it may restore its line now.
type restoreTurn struct {
	end func() // lets the next line in; it may be called more than once
}

// awaitTurn joins the queue of lines. The turn comes as a message.
func (a *nodeActor) awaitTurn() {
	turn := &restoreTurn{}
	a.console.awaited = turn

	f, uuid, self := a.f, a.uuid, a.seat
	go func() {
		if !f.admitRestore() {
			return
		}

		turn.end = sync.OnceFunc(func() { <-f.restores })
		time.AfterFunc(longestTurn, turn.end)
		if !f.post(uuid, self, turn) {
			turn.end()
		}
	}()
}

// admitRestore waits for a token of f.restores. It reports false at shutdown.
func (f *Fleet) admitRestore() bool {
	select {
	case f.restores <- struct{}{}:
		return true
	default:
	}

	// A crowd first lets the requests pass that have waited for the takeover. The pause is random, because nodes
	// arrive rack by rack, and in that order all turns would wait for the rate limit of one subnet.
	if !ctxtime.Sleep(f.ctx, crowdPause+rand.N(crowdPause)) {
		return false
	}

	select {
	case f.restores <- struct{}{}:
		return true
	case <-f.ctx.Done():
		return false
	}
}

// takeTurn begins an attempt to restore the line. If the node has become busy meanwhile, tendLine queues it again.
func (a *nodeActor) takeTurn(c actor.Context, turn *restoreTurn) {
	if turn != a.console.awaited { // the console was disabled meanwhile
		turn.end()
		return
	}

	a.console.awaited = nil
	if a.lineMustWait() || !a.unlocked() || !a.inCharge() {
		turn.end()
		return
	}

	a.console.endTurn = turn.end
	owed := a.console.restoreOwed.Swap(false) // otherwise the message may be dropped: the line is then due again
	a.handle(c, &outcome{msg: node.RestoreLine{}, sample: !owed})
}

// noteRestore ends the turn if an outcome is that of an attempt to restore the line.
func (a *nodeActor) noteRestore(m node.Done) {
	if !a.restoresLine() || m.Op != a.n.Intent.ID {
		return
	}

	a.console.gaveWay = m.Cause == node.Locked
	if a.console.endTurn != nil {
		a.console.endTurn()
	}
}
