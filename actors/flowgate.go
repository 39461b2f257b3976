// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"runtime"
	"time"

	"ferrite/node"
)

const (
	flowSlotsPerCore = 5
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

// gateOf returns the gate that a request must pass, or nil. Requests hold a connection, so they do not queue behind the outcomes.
func (f *Fleet) gateOf(uuid string, m node.Msg) flowGate {
	switch m.(type) {
	case node.Lookup, node.Heartbeat, node.BootProgress:
		return f.agentCalls
	case node.SetProvision:
		if n, ok := f.cfg.Store.Node(uuid); ok && f.BootsAgents(n) {
			return f.newFlows
		}
	}
	return nil
}
