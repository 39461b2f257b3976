// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"ferrite/internal/host/openfiles"
	"ferrite/internal/netutil/netaddr"
)

const (
	// A rate that follows the fleet allows a connection for each node in this time. It is a third of the default interval, which leaves
	// room for health checks and for the logins of a takeover.
	fleetRound = 15 * time.Second

	longQueue = 10 * time.Second // a rate for which readings wait longer holds the power sync up
)

// budget is a rate of new connections. Readings wait for it in line. Commands overdraw it, by one second's worth at most, and each
// reading pays for one of them. So readings always get half of the rate.
type budget struct {
	limiter *rate.Limiter
	front   semaphore // only the first in line reserves, so one that gives up leaves no debt, and a new rate applies at once
	owed    semaphore // an element for each overdrawn connection
	waiting atomic.Int64
	crowd   *crowd // nil = only the rate counts
}

func newBudget(perSecond int) *budget {
	limit := rate.Limit(perSecond)
	if perSecond == 0 {
		limit = rate.Inf
	}
	return &budget{limiter: rate.NewLimiter(limit, perSecond), front: make(semaphore, 1), owed: make(semaphore, perSecond)}
}

// charge counts a connection that does not wait.
func (b *budget) charge() {
	if b.limiter.Allow() {
		return
	}
	select {
	case b.owed <- struct{}{}:
	default:
	}
}

// try counts a connection if it need not wait.
func (b *budget) try() bool {
	first := b.waiting.Load() == 0 && len(b.owed) == 0
	return first && !b.crowd.isPresent() && b.limiter.Allow()
}

func (b *budget) wait(ctx context.Context) error {
	b.waiting.Add(1)
	defer b.waiting.Add(-1)
	if err := b.front.acquire(ctx); err != nil {
		return err
	}
	defer b.front.release()

	b.crowd.yield()
	if len(b.owed) > 0 {
		if err := b.limiter.Wait(ctx); err != nil {
			return err
		}
		b.owed.release()
	}
	return b.limiter.Wait(ctx)
}

func (b *budget) isShort() bool {
	long := float64(b.waiting.Load())/longQueue.Seconds() > float64(b.limiter.Limit())
	return long && !b.crowd.setsThePace()
}

// haste counts the urgent requests to a BMC. A reading that waits for a budget holds a slot of its BMC, and perhaps the login. So it
// stops waiting when an urgent request may need those.
type haste struct {
	mu       sync.Mutex // guards below
	requests int
	calm     context.Context // ends with the next urgent request; nil = nobody has asked for it
	endCalm  context.CancelFunc
}

func (h *haste) add(requests int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.requests += requests
	if h.calm != nil {
		h.endCalm()
		h.calm = nil
	}
}

// whileCalm returns a context that lasts until there is an urgent request.
func (h *haste) whileCalm() context.Context {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.calm == nil {
		h.calm, h.endCalm = context.WithCancel(context.Background())
	}
	if h.requests > 0 {
		h.endCalm()
	}
	return h.calm
}

// await waits for a budget, but not beyond the next urgent request.
func (h *haste) await(ctx context.Context, b *budget) error {
	calm := h.whileCalm()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(calm, cancel)()

	err := b.wait(ctx)
	if err != nil && calm.Err() != nil {
		b.charge()
		return nil
	}
	return err
}

// ration charges a new connection to the budgets of its subnet and of the engine.
func (c *Client) ration(ctx context.Context, a netip.Addr, prio priority) error {
	for _, b := range []*budget{c.e.subnetBudget(a), c.e.connects} {
		if prio == urgent {
			b.charge()
			continue
		}
		if b.try() {
			continue
		}
		if err := c.host.haste.await(ctx, b); err != nil {
			return err
		}
	}
	return nil
}

func (e *Engine) subnetBudget(a netip.Addr) *budget {
	prefix := netaddr.Subnet(a)

	e.mu.Lock()
	defer e.mu.Unlock()
	b := e.subnets[prefix]
	if b == nil {
		b = newBudget(e.cfg.SubnetConnectRate)
		e.subnets[prefix] = b
	}
	return b
}

// followFleet fits the connect rate to the number of nodes. It is not raised while attempts to reach silent BMCs use up the descriptors.
func (e *Engine) followFleet() {
	perSecond := float64(e.cfg.ConnectRate)
	if int(e.connecting.Load()) < openfiles.Limit()/4 {
		perSecond = max(perSecond, float64(e.handles.Load())/fleetRound.Seconds())
	}
	e.connects.limiter.SetLimit(rate.Limit(perSecond))
}

// Shortfalls counts the connect rates that hold the power sync up.
type Shortfalls struct {
	Overall int // 0 or 1
	Subnets int
}

// Shortfalls looks at the readings that wait now.
func (e *Engine) Shortfalls() (s Shortfalls) {
	if e.connects.isShort() {
		s.Overall = 1
	}

	e.mu.Lock()
	defer e.mu.Unlock()
	for _, b := range e.subnets {
		if b.isShort() {
			s.Subnets++
		}
	}
	return s
}
