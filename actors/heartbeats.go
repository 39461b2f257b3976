// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"math/rand/v2"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/actors/internal/failpoint"
	"ferrite/node"
)

// An agent sends its heartbeats to one address, which may be that of a dead conductor. So the owner of a node asks the agent when they
// are overdue, and its answer counts as a heartbeat. Silence changes nothing: the deadline of the flow decides about that (ADR 43).

// The pauses between an agent's heartbeats, given the 300 s that a lookup allows (spec agent.md section 3).
const (
	shortestBeatPause = 90 * time.Second
	longestBeatPause  = 180 * time.Second
)

type (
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
	switch needed := a.needsHeartbeats(); {
	case needed && a.beatTimer == nil:
		self, uuid, f := a.seat, a.uuid, a.f
		a.beatTimer = time.AfterFunc(overdueAfter(), func() { f.post(uuid, self, &heartbeatOverdue{}) })
	case !needed && a.beatTimer != nil:
		a.beatTimer.Stop()
		a.beatTimer = nil
	}
}

// askAgentIn moves the timer, if it runs.
func (a *nodeActor) askAgentIn(pause time.Duration) {
	if a.beatTimer != nil {
		a.beatTimer.Reset(pause)
	}
}

// askAgent asks the node's agent whether it runs. That only reads, and needs no permit.
func (a *nodeActor) askAgent() {
	a.askAgentIn(usualBeatPause())
	if !a.needsHeartbeats() {
		return
	}
	n, self, f := a.n, a.seat, a.f
	d := f.driver(n, "deploy")
	if d == nil || d.Prober == nil || !f.running.begin() {
		return
	}
	go func() {
		defer f.running.end()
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
	a.askAgentIn(usualBeatPause()) // the agent's own heartbeats are still overdue
}
