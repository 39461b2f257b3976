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

	Command     bool        // it goes before all others (S29)
	Errand      bool        // such as a login, which others wait for: it counts as a command while there is one
	Interrupter Interrupter // nil = no command may take its place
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
	flying  []Place    // the oldest first, with the interrupted ones during holdTime
	lastID  uint64
	overdue int // see watchReading
	proven  int // systems that exist
	systems map[string]*system
	waiting []*waiter
	tidied  time.Time
	silent  bool      // see SetSilent
	pauses  list.List // of *pause

	commands  int         // see CountCommands
	hold      *time.Timer // see holdPlaces
	single    bool        // see SetSingle
	narrowed  time.Time   // when a refusal has limited the BMC to one request at a time; zero = never
	suspect   string      // the path of that refusal, until it has been asked for alone
	abandoned time.Time   // when a request was last given up; zero = the BMC has answered since
}

type lane int

const (
	calls lane = iota
	readings
	hanging
)

type system struct {
	exists  bool // the BMC has shown it, or has hung on it; a mistyped path does neither
	hangs   bool
	users   int // requests that wait or are in flight
	used    time.Time
	took    time.Duration // of its last answer
	reading Request       // its last answered one; zero = the power sync does not read it
}

// Place is the right to have one request in flight.
type Place struct {
	id      uint64
	request Request
	system  *system // nil = the request names none
	lane    lane
	began   time.Time   // zero = the BMC is not shared
	weight  int         // how many of its system's places it takes
	watch   *time.Timer // see watchReading

	// These are up to date only in Queue.flying.
	overlaps    bool // a rival has been in flight with it
	interrupted bool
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
	room := width
	p.lane = calls
	switch s := p.system; {
	case s != nil && s.hangs:
		p.lane, room = hanging, max(width/hangingPart, 1)
	case p.request.Reading && q.overdue > 0:
		p.lane = readings
	case p.request.Reading:
		p.lane, room = readings, width-1
	}

	switch {
	case q.oneAtATime() && !q.fits(p, 1, func(f *Place) int { return oneIf(q.areRivals(f, p)) }),
		p.system != nil && !q.fits(p, PerSystem+1-p.weight, func(f *Place) int { return f.weight * oneIf(f.system == p.system) }),
		!q.fits(p, room, func(f *Place) int { return oneIf(f.lane == p.lane) }),
		!q.fits(p, width, func(*Place) int { return 1 }):
		return false
	}

	if q.shared() {
		p.began = time.Now()
		q.watchReading(p)
	}
	q.noteOverlaps(p)
	q.lastID++
	p.id = q.lastID
	q.flying = append(q.flying, *p)
	return true
}

// find returns the position of a place in flying; -1 = it was interrupted long ago.
func (q *Queue) find(p Place) int {
	return slices.IndexFunc(q.flying, func(f Place) bool { return f.id == p.id })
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
	if at := q.find(p); at >= 0 && !q.flying[at].interrupted {
		q.flying = slices.Delete(q.flying, at, at+1)
		if o == Answered {
			q.noteSuccess(p)
		}
	}
	if p.watch != nil && !p.watch.Stop() {
		q.overdue--
	}
	if p.system != nil {
		q.learn(p, o)
		p.system.users--
	}
	q.admitWaiting()
}

func (q *Queue) admitWaiting() {
	for _, commands := range [...]bool{true, false} {
		q.waiting = slices.DeleteFunc(q.waiting, func(w *waiter) bool {
			admitted := q.isCommand(&w.Place) == commands && q.admit(&w.Place)
			if admitted {
				close(w.admitted)
			}
			return admitted
		})
	}
}
