// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package visits

import (
	"cmp"
	"context"
	"slices"
	"sort"
	"sync"
	"time"
)

const (
	// restDivisor gives a controller a rest of a quarter of each visit's length, so that at least a fifth of its time is free of visits.
	restDivisor = 4
	// shortestRest is the least that is worth a timer.
	shortestRest = 50 * time.Millisecond
)

// Visit is some readings of one machine.
type Visit struct {
	Node       string // names the machine
	Controller string // the address that answers for it, which blades share; "" = it shares none
	Network    string // of that address; "" = unknown
	Access     any    // how the machine is reached. A change ends its back-off, because it may be the fix.
	SharesRate bool   // its requests share one rate limit with those to all networks, so that more visits at once only make each longer
	Run        func(context.Context, *Turn)
}

func (v *Visit) controller() string { return cmp.Or(v.Controller, v.Node) }

// Scheduler runs visits. The zero value is ready.
type Scheduler struct {
	backoff backoff

	mu     sync.Mutex      // guards below, and all groups
	groups []*Group        // the urgent ones first, and then those that have waited longest for a turn
	taken  map[string]bool // the controllers that are being visited, or rest
}

// Begin opens a group. The caller must call its Wait.
func (s *Scheduler) Begin(ctx context.Context, limits Limits) *Group {
	g := &Group{s: s, ctx: ctx, limits: limits, networks: map[string]*network{}, idle: make(chan struct{}, 1)}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.taken == nil {
		s.taken = map[string]bool{}
	}
	s.line(g)
	return g
}

// Lag returns how many visits have waited for longer than their group's LateAfter, and the longest wait in such groups.
func (s *Scheduler) Lag() (late int, longest time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	for _, g := range s.groups {
		if g.limits.LateAfter == 0 {
			continue
		}
		for _, n := range g.queued {
			longest = max(longest, now.Sub(n.waiting[0].since))
			late += sort.Search(len(n.waiting), func(i int) bool { return now.Sub(n.waiting[i].since) <= g.limits.LateAfter })
		}
	}
	return late, longest
}

// line puts a group behind the others of its kind. mu is held.
func (s *Scheduler) line(g *Group) {
	s.groups = slices.DeleteFunc(s.groups, func(other *Group) bool { return other == g })
	place := len(s.groups)
	if routine := slices.IndexFunc(s.groups, func(other *Group) bool { return !other.limits.Urgent }); g.limits.Urgent && routine >= 0 {
		place = routine
	}
	s.groups = slices.Insert(s.groups, place, g)
}

// next takes a visit that can begin now; nil = there is none. mu is held.
func (s *Scheduler) next() *Turn {
	for _, g := range s.groups {
		if t := g.take(); t != nil {
			s.taken[t.visit.controller()] = true
			s.line(g)
			return t
		}
	}
	return nil
}

// dispatch begins all visits that can. mu is held.
func (s *Scheduler) dispatch() {
	for t := s.next(); t != nil; t = s.next() {
		go s.work(t)
	}
}

// work runs visits for as long as one is ready, because a new goroutine for each would cost more than an unchanged log does.
func (s *Scheduler) work(t *Turn) {
	for t != nil {
		began := time.Now()
		t.visit.Run(t.group.ctx, t)
		rest := max(time.Since(began)/restDivisor, t.rest)
		s.mu.Lock()
		t.group.done(t)
		s.release(t.visit.controller(), rest)
		t = s.next()
		s.dispatch()
		s.mu.Unlock()
	}
}

// release frees a controller after a rest. mu is held.
func (s *Scheduler) release(controller string, rest time.Duration) {
	if rest < shortestRest {
		delete(s.taken, controller)
		return
	}
	time.AfterFunc(rest, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.taken, controller)
		s.dispatch()
	})
}
