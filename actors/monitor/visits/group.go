// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package visits

import (
	"context"
	"slices"
	"time"
)

// Limits bound the visits of a group that run at once.
type Limits struct {
	Most      int
	InNetwork int  // in one known network, whose rate limit they share; 0 = no limit
	Urgent    bool // they go before those of other groups

	SharingRate int           // so many visits with SharesRate fill the group; 0 = they count like the others
	LateAfter   time.Duration // of waiting, for Scheduler.Lag; 0 = the group is left out there
}

// placesOf returns how much of Most a visit takes.
func (l Limits) placesOf(v *Visit) int {
	if v.SharesRate && l.SharingRate > 0 {
		return max(1, l.Most/l.SharingRate)
	}
	return 1
}

// Group is visits that share limits and a context.
type Group struct {
	s      *Scheduler
	ctx    context.Context
	limits Limits
	idle   chan struct{} // signals that none runs

	networks         map[string]*network
	queued           []*network // those with visits that wait, in the order of their arrival
	running, waiting int
	places           int // that the running visits take
}

// network is a group's visits to one network.
type network struct {
	waiting []waiter // the oldest first
	running int
	lost    int // visits in a row that have failed
}

type waiter struct {
	*Visit
	since time.Time
}

// load counts failures as visits, so that a rack whose BMCs have just died does not keep the others waiting.
func (n *network) load() int { return n.running + n.lost }

// Go adds visits. Those of one network begin in this order, unless a controller is taken.
func (g *Group) Go(all ...Visit) {
	g.s.mu.Lock()
	defer g.s.mu.Unlock()
	now := time.Now()
	for i := range all {
		n := g.networks[all[i].Network]
		if n == nil {
			n = &network{}
			g.networks[all[i].Network] = n
		}
		if len(n.waiting) == 0 {
			g.queued = append(g.queued, n)
		}
		n.waiting = append(n.waiting, waiter{&all[i], now})
	}
	g.waiting += len(all)
	g.s.dispatch()
}

// Wait ends the group when all its visits have run, or when its context and the running ones have ended. It returns how many never began.
func (g *Group) Wait() (missed int) {
	for ended := g.ctx.Done(); ; {
		if missed, closed := g.closeIfIdle(); closed {
			return missed
		}
		select {
		case <-g.idle:
		case <-ended:
			ended = nil
		}
	}
}

func (g *Group) closeIfIdle() (missed int, closed bool) {
	g.s.mu.Lock()
	defer g.s.mu.Unlock()
	moreMayBegin := g.waiting > 0 && g.ctx.Err() == nil
	if g.running > 0 || moreMayBegin {
		return 0, false
	}
	g.s.groups = slices.DeleteFunc(g.s.groups, func(other *Group) bool { return other == g })
	return g.waiting, true
}

// take returns the first visit with a free controller, from the network with the least load; nil = none can begin.
func (g *Group) take() *Turn {
	full := g.places >= g.limits.Most
	if full || g.waiting == 0 || g.ctx.Err() != nil {
		return nil
	}
	var best *network
	var first int
	for _, n := range g.queued {
		isNoBetter := best != nil && n.load() >= best.load()
		if isNoBetter || g.isCrowded(n) {
			continue
		}
		if i := slices.IndexFunc(n.waiting, g.isFree); i >= 0 {
			best, first = n, i
		}
		if best != nil && best.load() == 0 {
			break
		}
	}
	if best == nil {
		return nil
	}
	t := &Turn{group: g, network: best, visit: best.waiting[first].Visit}
	copy(best.waiting[1:], best.waiting[:first]) // few are before it, and thousands may be behind it
	best.waiting[0], best.waiting = waiter{}, best.waiting[1:]
	if len(best.waiting) == 0 {
		g.queued = slices.DeleteFunc(g.queued, func(n *network) bool { return n == best })
	}
	best.running++
	g.running++
	g.places += g.limits.placesOf(t.visit)
	g.waiting--
	return t
}

func (g *Group) isFree(w waiter) bool { return !g.s.taken[w.controller()] }

func (g *Group) isCrowded(n *network) bool {
	return g.limits.InNetwork > 0 && n.running >= g.limits.InNetwork && n.waiting[0].Network != ""
}

// done notes the end of a visit.
func (g *Group) done(t *Turn) {
	n := t.network
	n.running--
	n.lost++
	if !t.failed {
		n.lost = 0
	}
	if n.running+len(n.waiting) == 0 {
		delete(g.networks, t.visit.Network)
	}
	g.running--
	g.places -= g.limits.placesOf(t.visit)
	if g.running == 0 {
		select {
		case g.idle <- struct{}{}:
		default:
		}
	}
}
