// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"container/list"
	"context"
	"slices"
	"sync"
	"time"

	"ferrite/bmc/internal/turns"
)

// PerSystem is the most requests in flight for one system, and so for a lone BMC.
const PerSystem = 2

const (
	widest      = 8                // requests in flight at any controller
	hangingPart = 3                // hanging systems share a third of the places
	hangTime    = 10 * time.Second // a system hangs if its request fails after so long
	forgetTime  = 15 * time.Minute // without a request for a system
)

// Request is what the queue knows of a request.
type Request struct {
	System   string // "" = the node names none, or it is for the controller itself, such as a login
	Path     string // may lie in another system, as when a health check looks for baseboards
	Reading  bool   // of the power sync
	Password bool   // it carries one, so each request in flight could count towards a lock-out
}

// Outcome is how a request has ended.
type Outcome int

// The outcomes.
const (
	Unsent   Outcome = iota
	Answered         // with success
	Refused          // with any other status below 500
	Failed           // with a server error, or without an answer
)

// Queue belongs to one BMC. The zero value is ready.
type Queue struct {
	mu      sync.Mutex // guards below, and the systems
	busy    [lanes]int // requests in flight
	overdue int        // see watchReading
	proven  int        // systems that exist
	systems map[string]*system
	waiting []*waiter
	tidied  time.Time
	silent  bool      // see SetSilent
	pauses  list.List // of *pause
}

type lane int

const (
	commands lane = iota
	readings
	hanging
	lanes
)

type system struct {
	exists  bool // the BMC has shown it, or has hung on it; a mistyped path does neither
	hangs   bool
	busy    int // requests in flight
	users   int // those, and the waiting ones
	used    time.Time
	took    time.Duration // of its last answer
	reading Request       // its last answered one; zero = the power sync does not read it
}

// Place is the right to have one request in flight.
type Place struct {
	request Request
	system  *system // nil = the request names none
	lane    lane
	began   time.Time   // zero = the BMC is not shared
	weight  int         // how many of its system's places it takes
	watch   *time.Timer // see watchReading
}

type waiter struct {
	Place
	rank     turns.Rank
	admitted chan struct{}
}

// Shared notes a system, and reports whether the BMC is asked for several.
func (q *Queue) Shared(name string) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.system(name)
	return q.shared()
}

func (q *Queue) shared() bool { return len(q.systems) > 1 }

func (q *Queue) system(name string) *system {
	s := q.systems[name]
	if s != nil || name == "" {
		return s
	}
	if q.systems == nil {
		q.systems = map[string]*system{}
	}
	q.tidy(time.Now())
	q.systems[name] = &system{used: time.Now()}
	return q.systems[name]
}

// width is how many requests may be in flight together with r: one for each system, and one to spare for commands.
func (q *Queue) width(r Request) int {
	if r.Password {
		return PerSystem
	}
	return min(max(q.proven+1, PerSystem), widest)
}

// admit gives a request its place if there is one.
func (q *Queue) admit(p *Place) bool {
	width := q.width(p.request)
	if q.busy[commands]+q.busy[readings]+q.busy[hanging] >= width {
		return false
	}

	room := width
	p.lane = commands
	switch s := p.system; {
	case s != nil && s.busy+p.weight > PerSystem:
		return false
	case s != nil && s.hangs:
		p.lane, room = hanging, max(width/hangingPart, 1)
	case p.request.Reading && q.overdue > 0:
		p.lane = readings
	case p.request.Reading:
		p.lane, room = readings, width-1
	}
	if q.busy[p.lane] >= room {
		return false
	}

	q.busy[p.lane]++
	if p.system != nil {
		p.system.busy += p.weight
	}
	if q.shared() {
		p.began = time.Now()
		q.watchReading(p)
	}
	return true
}

// Enter waits for a place, which the caller must Leave.
func (q *Queue) Enter(ctx context.Context, r Request) (Place, error) {
	q.mu.Lock()
	p := Place{request: r, system: q.system(r.System), weight: 1}
	shared := q.shared()
	if shared {
		q.chargeNeighbour(&p)
	}
	if s := p.system; s != nil {
		if shared && s.outlasts(ctx) {
			q.mu.Unlock()
			return p, context.DeadlineExceeded
		}
		s.users++
	}
	if q.admit(&p) {
		q.mu.Unlock()
		return p, nil
	}

	w := &waiter{p, turns.RankOf(ctx), make(chan struct{})}
	if shared && r.System == "" { // all others may need this login
		q.waiting = slices.Insert(q.waiting, 0, w)
	} else {
		q.lineUp(w)
	}
	q.mu.Unlock()

	if shared {
		defer q.Pause(ctx)()
	}
	select {
	case <-w.admitted:
		return w.Place, nil
	case <-ctx.Done():
		if !q.withdraw(w) {
			q.Leave(w.Place, Unsent)
		}
		return p, context.Cause(ctx)
	}
}

// outlasts reports whether a quick look would be cut off. The controller would go on working on it without a place.
func (s *system) outlasts(ctx context.Context) bool {
	end, limited := ctx.Deadline()
	return limited && time.Until(end) < min(s.took, time.Second)
}

// withdraw returns false if the waiter has got its place meanwhile.
func (q *Queue) withdraw(w *waiter) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	at := slices.Index(q.waiting, w)
	if at < 0 {
		return false
	}
	q.waiting = slices.Delete(q.waiting, at, at+1)
	if w.system != nil {
		w.system.users--
	}
	return true
}

// Leave frees a place for the first requests that may take it.
func (q *Queue) Leave(p Place, o Outcome) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.busy[p.lane]--
	if p.watch != nil && !p.watch.Stop() {
		q.overdue--
	}
	if p.system != nil {
		q.learn(p, o)
		p.system.busy -= p.weight
		p.system.users--
	}
	q.admitWaiting()
}

func (q *Queue) admitWaiting() {
	q.waiting = slices.DeleteFunc(q.waiting, func(w *waiter) bool {
		admitted := q.admit(&w.Place)
		if admitted {
			close(w.admitted)
		}
		return admitted
	})
}

// learn notes what an outcome shows of its system.
func (q *Queue) learn(p Place, o Outcome) {
	s := p.system
	if o == Answered || o == Refused {
		s.hangs = false
	}
	if !p.began.IsZero() {
		s.used = time.Now()
		took := s.used.Sub(p.began)
		s.hangs = s.hangs || o == Failed && took >= hangTime
		if o == Answered {
			s.took = took
		}
		if o == Answered && p.request.Reading {
			s.reading = p.request
		}
		q.tidy(s.used)
	}

	if !s.exists && (o == Answered || s.hangs) {
		s.exists = true
		q.proven++
	}
}

// tidy forgets the systems that are no longer asked for.
func (q *Queue) tidy(now time.Time) {
	if now.Sub(q.tidied) < time.Minute {
		return
	}
	q.tidied = now
	q.proven = 0
	for name, s := range q.systems {
		if s.users == 0 && now.Sub(s.used) > forgetTime {
			delete(q.systems, name)
		} else if s.exists {
			q.proven++
		}
	}
}

// Load returns how long a shared controller needs to read each sound system once, and how many systems hang.
func (q *Queue) Load() (round time.Duration, hung int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.shared() {
		return 0, 0
	}
	for _, s := range q.systems {
		if s.hangs {
			hung++
		} else if s.reading.Reading {
			round += s.took / time.Duration(q.width(s.reading)-1)
		}
	}
	return round, hung
}
