// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"time"

	"ferrite/node"
)

// Doubts knows whether the log may be older than the machines (L6). No method blocks.
type Doubts interface {
	Trust() node.Trust
	// RestartedAt is the time of the last start that no running peer has confirmed.
	RestartedAt() time.Time
	// Contradicted raises doubt because of what a machine has shown.
	Contradicted(n *node.Node, what string)
}

// noDoubts is the Doubts of a log that is always current.
type noDoubts struct{}

func (noDoubts) Trust() node.Trust               { return node.Trust{} }
func (noDoubts) RestartedAt() time.Time          { return time.Time{} }
func (noDoubts) Contradicted(*node.Node, string) {}

// unconfirmedFor is how long after such a start a node's first reading can be evidence. Only the owner knows that a reading has matched,
// so without a limit every later takeover would count as a first reading.
const unconfirmedFor = time.Hour

// unconfirmed is node.Facts.Unconfirmed.
func (f *Fleet) unconfirmed(n *node.Node, t node.Trust) bool {
	if n.Created >= t.Restarted || f.live.Load().SyncInterval == 0 {
		return false
	}
	at := f.cfg.Doubts.RestartedAt()
	return time.Since(at) < unconfirmedFor && f.sweep.ConfirmedAt(n.UUID).Before(at)
}

// lookAt reads what a machine shows. Its BMC is not asked if the agent of the record has answered.
func (f *Fleet) lookAt(n *node.Node, askAgent bool) (v node.Sight) {
	var failed error // such a look shows nothing
	defer f.catch(&failed, "a look at a machine failed in our own code", "node", n.UUID)
	answers := askAgent && f.agentAnswers(n)
	if !answers || n.Check.NewAgent {
		v = f.operate(n, node.Effect{Kind: node.None}).Look()
	}
	v.Agent = answers
	return v
}

// agentTimeout is how long an agent may take to show that it runs.
const agentTimeout = 10 * time.Second

func (f *Fleet) agentAnswers(n *node.Node) bool {
	d := f.driver(n, "deploy")
	if d == nil || d.Prober == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(f.ctx, agentTimeout)
	defer cancel()
	return d.Prober.AgentAnswers(ctx, n)
}
