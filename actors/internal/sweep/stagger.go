// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"context"
	"net/netip"
	"slices"
	"sync"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// Machines that start together can trip a breaker, so forced power-ons wait in one line for each subnet (P10). The wall clock is cut
// into slots of Settings.Stagger, which go round the conductors that own nodes in the subnet. That needs neither a message nor a commit.

// ownersLife is how long the owners of the subnets are remembered, because finding them reads all nodes.
const ownersLife = 10 * time.Second

// stagger holds the forced power-ons that wait. It has at most one sample of each node.
type stagger struct {
	changed wakeup // the first line has formed, or the settings have changed

	mu      sync.Mutex // guards the fields below, and all lines
	lines   map[string]*line
	waiting map[*entry]deferred
	out     int // turns that are with the actors

	// These belong to giveTurns.
	owners   map[string][]string // sorted names of conductors, by subnet
	ownersAt time.Time
}

// line is the nodes of one subnet that wait, the oldest first.
type line struct {
	order  []*entry
	busy   bool      // its last turn is with the actor
	lastAt time.Time // when that turn ended

	repeats  []chan struct{} // of power-ons that are to be sent again; closing one gives it the turn
	repeated bool            // the last turn went to one of them
}

// deferred is the newest reading of a node that waits.
type deferred struct {
	sample node.SyncSample
	at     time.Time
}

// Stagger puts off the power-on that a sample calls for, and reports whether it did. The sample is reported again, as a Turn, unless
// the record or the machine changes first.
func (s *Sweep) Stagger(n *node.Node, sample node.SyncSample) bool {
	e := s.find(n.UUID)
	if e == nil || s.settings.Load().Stagger <= 0 {
		return false
	}
	name, g := s.lineName(n), &s.stagger
	g.mu.Lock()
	defer g.mu.Unlock()
	l := g.line(name)
	if _, waits := g.waiting[e]; !waits {
		l.order = append(l.order, e)
	}
	sample.Turn = true
	g.waiting[e] = deferred{sample, time.Now()}
	return true
}

// AwaitRepeat waits for another turn for a forced power-on that is to be sent again. BMCs that were busy together would otherwise start
// their machines together.
func (s *Sweep) AwaitRepeat(ctx context.Context, n *node.Node) error {
	if s.settings.Load().Stagger <= 0 {
		return nil
	}

	g := &s.stagger
	name := s.lineName(n)
	turn := make(chan struct{})
	g.mu.Lock()
	l := g.line(name)
	l.repeats = append(l.repeats, turn)
	g.mu.Unlock()

	select {
	case <-turn:
		return nil
	case <-ctx.Done():
		g.mu.Lock()
		defer g.mu.Unlock()
		l.repeats = slices.DeleteFunc(l.repeats, func(c chan struct{}) bool { return c == turn })
		return context.Cause(ctx)
	}
}

// line returns the line of a subnet, and forms it if there is none. mu is held.
func (g *stagger) line(name string) *line {
	if len(g.lines) == 0 {
		g.lines = map[string]*line{}
		g.waiting = map[*entry]deferred{}
		g.changed.signal()
	}
	if g.lines[name] == nil {
		g.lines[name] = &line{}
	}
	return g.lines[name]
}

// lineName goes by the record alone, so that all conductors agree. Nodes without a known address share the line "".
func (s *Sweep) lineName(n *node.Node) string {
	_, addr := subnetOf(s.cfg.Skills.Endpoint(n))
	if !addr.IsValid() {
		addr, _ = netip.ParseAddr(n.Resolved)
	}
	if !addr.IsValid() {
		return ""
	}
	return subnetAt(addr)
}

// size counts the lines, and the nodes in them.
func (g *stagger) size() (lines, nodes int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.lines), len(g.waiting)
}

// giveTurns serves the lines at the beginning of each slot, until ctx ends.
func (s *Sweep) giveTurns(ctx context.Context) {
	for {
		var slotBegins <-chan time.Time
		length := max(s.settings.Load().Stagger, minWake) // lines that remain after a reload to 0 drain quickly
		if lines, _ := s.stagger.size(); lines > 0 {
			slotBegins = time.After(ctxtime.ToBeat(length))
		}
		select {
		case <-ctx.Done():
			return
		case <-s.stagger.changed:
		case <-slotBegins:
			s.serveLines(length)
		}
	}
}

// serveLines gives one turn in each subnet whose present slot is this conductor's.
func (s *Sweep) serveLines(length time.Duration) {
	g := &s.stagger
	slot := (time.Now().UnixNano() + int64(length/2)) / int64(length) // rounded, because the wall clock may lag behind the timer
	owners := s.subnetOwners()
	g.mu.Lock()
	defer g.mu.Unlock()
	for name, l := range g.lines {
		// A slow commit must not let turns pile up, or bring two of them together.
		tooSoon := l.busy || time.Since(l.lastAt) < length/2
		switch {
		case tooSoon:
		case len(l.order)+len(l.repeats) == 0:
			delete(g.lines, name)
		case hasSlot(owners[name], s.cfg.Self.Name, slot) && g.out < MaxSamples:
			s.giveTurn(l)
		}
	}
}

// hasSlot reports whether a slot is self's. Without owners, all are.
func hasSlot(owners []string, self string, slot int64) bool {
	return len(owners) == 0 || owners[slot%int64(len(owners))] == self
}

// giveTurn serves first and repeated power-ons alternately, so that neither kind holds the other up. stagger.mu is held.
func (s *Sweep) giveTurn(l *line) {
	if l.repeated || len(l.repeats) == 0 {
		s.giveFirstTurn(l)
	}

	l.repeated = !l.busy && len(l.repeats) > 0
	if l.repeated {
		close(l.repeats[0])
		l.repeats = l.repeats[1:]
		l.lastAt = time.Now()
	}
}

// giveFirstTurn reports the sample of the first node in a line that still needs its power-on. stagger.mu is held.
func (s *Sweep) giveFirstTurn(l *line) {
	g := &s.stagger
	done := func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.out--
		l.busy, l.lastAt = false, time.Now()
	}
	for len(l.order) > 0 && !l.busy {
		e := l.order[0]
		d := g.waiting[e]
		l.order = l.order[1:]
		delete(g.waiting, e)
		l.busy = e.stillAsRead(d) && e.deliver(d.sample, done)
	}
	if l.busy {
		g.out++
	}
}

// stillAsRead reports whether nothing has overtaken a deferred reading. Otherwise the node's next reading decides anew.
func (e *entry) stillAsRead(d deferred) bool {
	sameRecord := uint64(d.sample.Rev) == e.want.rev.Load()
	seenRunning := e.seen.confirmed.Load() > d.at.UnixNano()
	return sameRecord && !seenRunning && !e.silent()
}

// subnetOwners returns this conductor, and the others that own nodes, for each subnet; nil = it is alone.
func (s *Sweep) subnetOwners() map[string][]string {
	g := &s.stagger
	if s.cfg.Owner == nil || len(s.cfg.Members()) < 2 {
		return nil
	}
	if time.Since(g.ownersAt) < ownersLife {
		return g.owners
	}
	g.owners, g.ownersAt = map[string][]string{}, time.Now()
	s.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		name, owner := s.lineName(n), s.cfg.Owner(n)
		if g.owners[name] == nil { // a line must drain even if its nodes have moved away
			g.owners[name] = []string{s.cfg.Self.Name}
		}
		if at, found := slices.BinarySearch(g.owners[name], owner); !found && owner != "" {
			g.owners[name] = slices.Insert(g.owners[name], at, owner)
		}
		return true
	})
	return g.owners
}
