// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/actors/internal/failpoint"
	"ferrite/node"
)

// An agent sends its heartbeats to one address, which may be that of a dead conductor. So the owner of a node asks the agent until one
// arrives, and its answer counts as a heartbeat. Silence changes nothing: the deadline of the flow decides about that (ADR 43).

// The pauses between an agent's heartbeats, given the 300 s that a lookup allows (spec agent.md section 3).
const (
	shortestBeatPause = 90 * time.Second
	longestBeatPause  = 180 * time.Second
)

const (
	askPause = 10 * time.Second // between two questions to an agent whose heartbeats are missing

	// earlyQuestionRate is how many questions a conductor asks in a second beyond the usual pace of heartbeats.
	earlyQuestionRate = 200
)

// heartbeats is what an actor knows of its agent's heartbeats. It lasts across the steps of a flow.
type heartbeats struct {
	timer  *time.Timer // until the agent is asked; nil = no heartbeat is needed
	due    time.Time   // from then on, a question is not early
	arrive bool        // one has come to this actor, and since then none was overdue and no conductor was lost
	asking atomic.Bool // a question is under way; its goroutine clears that
}

type (
	// conductorLost tells the actor of a node with an operation that a conductor has gone.
	conductorLost struct{}
	// heartbeatOverdue makes an actor ask its node's agent.
	heartbeatOverdue struct{}
	// agentAnswered says that the agent of a record has answered, by the certificate and with the token that this record has.
	agentAnswered struct{ rev node.Rev }
)

// overdueAfter returns how long a heartbeat is awaited. It is random, because thousands of waits begin together after a takeover.
func overdueAfter() time.Duration {
	return failpoint.Hurry(longestBeatPause + 5*time.Second + rand.N(25*time.Second))
}

// usualBeatPause returns a pause that an agent might make.
func usualBeatPause() time.Duration {
	return failpoint.Hurry(shortestBeatPause + rand.N(longestBeatPause-shortestBeatPause))
}

// needsHeartbeats reports whether this conductor has a flow that goes on only by the heartbeat of an agent whose address is known.
func (a *nodeActor) needsHeartbeats() bool {
	n := a.n
	if n == nil || !n.AwaitsHeartbeat() {
		return false
	}
	ours := n.Owner.Incarnation == a.f.cfg.Self.Incarnation && n.Quarantined == ""
	inStep := n.Paused.InBand() || n.Paused.Waits == node.WaitTime
	return ours && inStep && node.Text(n.DriverInternalInfo[node.AgentURLKey]) != ""
}

// timeHeartbeats runs the timer for as long as heartbeats are needed. It follows the record, so it also starts after a takeover.
func (a *nodeActor) timeHeartbeats() {
	switch b, needed := &a.beats, a.needsHeartbeats(); {
	case needed && b.timer == nil:
		self, uuid, f := a.seat, a.uuid, a.f
		b.due = time.Now().Add(overdueAfter())
		b.timer = time.AfterFunc(b.firstPause(), func() { f.post(uuid, self, &heartbeatOverdue{}) })
	case !needed && b.timer != nil:
		b.timer.Stop()
		b.timer = nil
	}
}

// firstPause returns the time until the next question. It is random, because a loss concerns thousands of nodes at once.
func (b *heartbeats) firstPause() time.Duration {
	if b.arrive {
		return time.Until(b.due)
	}
	return failpoint.Hurry(askPause/2 + rand.N(askPause/2))
}

// askIn moves the timer, if it runs.
func (b *heartbeats) askIn(pause time.Duration) {
	if b.timer != nil {
		b.timer.Reset(pause)
	}
}

// arrived notes one of the agent's own heartbeats.
func (b *heartbeats) arrived() {
	b.arrive, b.due = true, time.Now().Add(overdueAfter())
	b.askIn(b.firstPause())
}

// doubt follows the loss of a conductor, which may be the one that the agent calls.
func (b *heartbeats) doubt() {
	b.arrive = false
	b.askIn(b.firstPause())
}

// askAgent asks the node's agent whether it runs. That only reads, and needs no permit.
func (a *nodeActor) askAgent() {
	n, b, self, f := a.n, &a.beats, a.seat, a.f
	b.arrive = false
	b.askIn(failpoint.Hurry(askPause))
	if !a.needsHeartbeats() || b.asking.Load() {
		return
	}
	if time.Now().Before(b.due) && !f.earlyQuestions.Allow() {
		return
	}
	b.due = time.Now().Add(usualBeatPause())
	d := f.driver(n, "deploy")
	if d == nil || d.Prober == nil || !f.running.begin() {
		return
	}
	b.asking.Store(true)
	go func() {
		defer f.running.end()
		defer b.asking.Store(false)
		defer f.catch(new(error), "a read failed in our own code", "node", n.UUID)
		if d.Prober.AgentAnswers(f.ctx, n) {
			f.post(n.UUID, self, &agentAnswered{rev: n.Rev})
		}
	}()
}

// takeAnswer steps the heartbeat that the agent would have sent. It is dropped if the record has changed: the machine may be booting
// again, and the address and the certificate of its last agent would lock the next one out.
func (a *nodeActor) takeAnswer(c actor.Context, m *agentAnswered) {
	if a.n == nil || a.n.Rev != m.rev {
		return
	}
	info := a.n.DriverInternalInfo
	a.outcome(c, &outcome{sample: true, msg: node.Heartbeat{
		Callback: node.Text(info[node.AgentURLKey]), Version: node.Text(info[node.AgentVersionKey]),
		Token: node.Text(info[node.AgentTokenKey]), Certificate: node.Text(info[node.AgentCAKey]),
	}})
	a.beats.arrive, a.beats.due = false, time.Now().Add(usualBeatPause()) // the agent's own heartbeats are still missing
	a.beats.askIn(failpoint.Hurry(askPause))
}
