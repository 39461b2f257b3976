// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flow

import (
	"cmp"
	"context"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/internal/host/gcburst"
	"ferrite/internal/sched/fair"
	"ferrite/node"
	"ferrite/persistence"
)

const (
	slotsPerCore = 2
	yieldPause   = 5 * time.Millisecond
	maxYields    = 6
	slotLease    = 50 * time.Millisecond // a slow log or a stuck actor must not stop the other flows
)

// Control admits the flows of one conductor.
type Control struct {
	store  persistence.Store
	skills node.Drivers

	outcomes, agentCalls, newFlows gate
	powerCalls                     atomic.Int32  // unanswered power requests, to which flows yield
	powerAnswers                   atomic.Uint64 // power requests answered so far

	mu       sync.Mutex            // guards starting
	starting map[string]*node.Node // flows that have passed their limit and are not in the replica yet, as their nodes will be
}

// New returns a Control for the nodes of a store.
func New(store persistence.Store, skills node.Drivers) *Control {
	slots := slotsPerCore * runtime.GOMAXPROCS(0)
	return &Control{store: store, skills: skills, outcomes: gate{fair.NewGate(slots)}, agentCalls: gate{fair.NewGate(slots)}, newFlows: gate{fair.NewGate(slots)}, starting: map[string]*node.Node{}}
}

// gate bounds how many messages of agent flows are being decided and committed at once. A thousand deployments then queue
// here, instead of ahead of users' requests in the scheduler and the log.
type gate struct{ *fair.Gate }

// enter waits for a slot, or for the end of ctx. leave may be called more than once.
func (g gate) enter(ctx context.Context, line fair.Line) (leave func()) {
	if !g.Enter(ctx, line) {
		return func() {}
	}
	lease := time.AfterFunc(slotLease, func() { g.Leave(line) })
	return func() {
		if lease.Stop() {
			g.Leave(line)
		}
	}
}

// QueueOutcome waits for a slot for the outcome of an agent flow's effect; leave is nil if it needs none.
func (c *Control) QueueOutcome(ctx context.Context, line fair.Line, n *node.Node, e node.Effect) (leave func()) {
	resumed := e.Again || e.Hold > 0 && node.Commands(e) // it has waited long enough (S11)
	if i := cmp.Or(n.Intent, n.Paused); i == nil || !i.Agent || resumed {
		return nil
	}
	if c.outcomes.Full() {
		gcburst.Begin()
	}
	return c.pass(ctx, line, c.outcomes)
}

// QueueRequest waits for a slot if the request needs one. Requests hold a connection, so they do not queue behind the outcomes.
func (c *Control) QueueRequest(ctx context.Context, line fair.Line, uuid string, m node.Msg) (leave func()) {
	switch m := m.(type) {
	case node.SetPower, node.KeepOff:
		c.powerCalls.Add(1)
		return func() { c.powerCalls.Add(-1); c.powerAnswers.Add(1) }
	case node.Lookup, node.Heartbeat, node.BootProgress:
		return c.pass(ctx, line, c.agentCalls)
	case node.SetProvision:
		if n, ok := c.store.Node(uuid); ok && !m.Manages() && c.skills.Of(n, "deploy").Agent {
			return c.pass(ctx, line, c.newFlows)
		}
	}
	return func() {}
}

// pass enters a gate, and leaves the CPU to power requests until one is answered. So a stream of them costs each message one short
// pause, and cannot starve the flows.
func (c *Control) pass(ctx context.Context, line fair.Line, g gate) (leave func()) {
	leave = g.enter(ctx, line)
	answers := c.powerAnswers.Load()
	for i := 0; i < maxYields && c.powerCalls.Load() > 0 && c.powerAnswers.Load() == answers; i++ {
		time.Sleep(yieldPause)
	}
	return leave
}

// Reserve applies the max_concurrent settings to a request that the rules have accepted with the result next.
// It sees the committed flows of the whole cluster, and the uncommitted ones of this conductor.
func (c *Control) Reserve(policy *node.Policy, m node.Msg, next *node.Node) error {
	request, _ := m.(node.SetProvision)
	limit := request.Limit(policy)
	if limit.Max == 0 && limit.Share == 0 {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	running, ofProject := 0, 0
	count := func(n *node.Node) {
		if slices.Contains(limit.States, n.ProvisionState) {
			running++
			if n.Project() == next.Project() {
				ofProject++
			}
		}
	}
	for _, n := range c.starting {
		count(n)
	}
	c.store.Nodes(nil, func(n *node.Node) bool {
		if c.starting[n.UUID] == nil {
			count(n)
		}
		return true
	})
	if err := limit.Check(next, running, ofProject); err != nil {
		return err
	}
	c.starting[next.UUID] = next
	return nil
}

// Release ends the reservation of a request whose commit has been answered.
func (c *Control) Release(m node.Msg, uuid string) {
	if _, ok := m.(node.SetProvision); ok {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.starting, uuid)
	}
}
