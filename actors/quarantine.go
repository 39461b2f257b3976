// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"fmt"
	"runtime/debug"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/google/uuid"

	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/rules"
)

// panicked asks an actor to quarantine its node after a panic in the rules.
type panicked struct{ cause string }

// MsgName names the message.
func (panicked) MsgName() string { return "Panicked" }

// recovered confines a panic in the rules to its node; the process and all other nodes keep running (S13). A caller that waits for the
// message that failed, or for an operation that cannot end now, is answered.
func (a *nodeActor) recovered() {
	p := recover()
	if p == nil {
		return
	}
	a.f.stats.quarantined.Add(1)
	a.f.cfg.Logger.Error("the rules failed on a node; it is quarantined", "node", a.uuid, "panic", p, "stack", string(debug.Stack()))
	err := &node.Error{
		Op: "step", Node: a.uuid, Kind: node.Internal, Code: errcode.Quarantined,
		Text: fmt.Sprintf("the rules failed on node %s: %v. The node is quarantined; see the conductor's log.", a.uuid, p),
	}
	again := false
	switch m := a.now.(type) {
	case *call:
		m.answer(nil, err)
	case *outcome:
		_, again = m.msg.(panicked)
		a.f.settled(m)
	case *pending:
		if m.c != nil {
			m.c.answer(nil, err)
		}
		a.f.settled(m.o)
	}
	for _, q := range a.requests.takeEnded("") {
		q.answer(nil, err)
	}
	if !again {
		a.f.post(a.uuid, a.seat, &outcome{msg: panicked{fmt.Sprint(p)}})
	}
}

// quarantine commits that the node is out of service; like any outcome, it is retried until the store accepts it.
func (a *nodeActor) quarantine(c actor.Context, o *outcome, m panicked) {
	if a.n == nil || a.n.Quarantined != "" {
		return
	}
	env := node.Env{Now: a.f.cfg.Clock().UTC(), Self: a.f.cfg.Self, ID: uuid.NewString(), Policy: a.f.policy()}
	env.Facts.ClusterVersion = a.f.clusterVersion()
	d, err := rules.Quarantine(env, a.n, m.cause)
	if err != nil {
		a.f.cfg.Logger.Error("a node could not be quarantined", "node", a.uuid, "error", err)
		return
	}
	a.submit(c, &pending{d: d, o: o})
}

// catch is deferred around calls of a driver. It logs a panic in our own code, and stores it in err as an ordinary error.
func (f *Fleet) catch(err *error, msg string, attrs ...any) {
	if p := recover(); p != nil {
		f.cfg.Logger.Error(msg, append(attrs, "panic", p, "stack", string(debug.Stack()))...)
		*err = fmt.Errorf("internal error: %v", p)
	}
}
