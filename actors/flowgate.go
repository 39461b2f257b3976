// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"cmp"
	"context"
	"runtime"
	"time"

	"ferrite/internal/gcburst"
	"ferrite/node"
)

const (
	flowSlotsPerCore = 2
	flowYield        = 5 * time.Millisecond
	maxFlowYields    = 6
	flowSlotLease    = 50 * time.Millisecond // a slow log or a stuck actor must not stop the other flows
)

// flowGate bounds how many messages of agent flows are being decided and committed at once. A thousand deployments then queue
// here, instead of ahead of users' requests in the scheduler and the log (ADR 38).
type flowGate chan struct{}

func newFlowGate() flowGate { return make(flowGate, flowSlotsPerCore*runtime.GOMAXPROCS(0)) }

// enter waits for a slot, or for the end of ctx. leave may be called more than once.
func (g flowGate) enter(ctx context.Context) (leave func()) {
	select {
	case g <- struct{}{}:
	case <-ctx.Done():
		return func() {}
	}
	lease := time.AfterFunc(flowSlotLease, func() { <-g })
	return func() {
		if lease.Stop() {
			<-g
		}
	}
}

// queueOutcome waits for a slot for the outcome of an agent flow's effect; leave is nil if it needs none.
func (f *Fleet) queueOutcome(n *node.Node, e node.Effect) (leave func()) {
	resumed := e.Again || e.Hold > 0 && node.Commands(e) // it has waited long enough (S11)
	if i := cmp.Or(n.Intent, n.Paused); i == nil || !i.Agent || resumed {
		return nil
	}
	if len(f.flows) == cap(f.flows) {
		gcburst.Begin()
	}
	return f.pass(f.ctx, f.flows)
}

// queueRequest waits for a slot if the request needs one. Requests hold a connection, so they do not queue behind the outcomes.
func (f *Fleet) queueRequest(ctx context.Context, uuid string, m node.Msg) (leave func()) {
	switch m.(type) {
	case node.SetPower:
		f.powerCalls.Add(1)
		return func() { f.powerCalls.Add(-1); f.powerAnswers.Add(1) }
	case node.Lookup, node.Heartbeat, node.BootProgress:
		return f.pass(ctx, f.agentCalls)
	case node.SetProvision:
		if n, ok := f.cfg.Store.Node(uuid); ok && f.BootsAgents(n) {
			return f.pass(ctx, f.newFlows)
		}
	}
	return func() {}
}

// pass enters a gate, and leaves the CPU to power requests until one is answered. So a stream of them costs each message one short
// pause, and cannot starve the flows.
func (f *Fleet) pass(ctx context.Context, g flowGate) (leave func()) {
	leave = g.enter(ctx)
	answers := f.powerAnswers.Load()
	for i := 0; i < maxFlowYields && f.powerCalls.Load() > 0 && f.powerAnswers.Load() == answers; i++ {
		time.Sleep(flowYield)
	}
	return leave
}
