// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package watch

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/httpapi/internal/limits"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

const (
	minPace       = 50 * time.Millisecond  // between two messages of a watch
	pacePerWaiter = 100 * time.Microsecond // keeps all watchers together at 10,000 writes a second
	wakeGroups    = 128
)

// Position is the state of the conductor at one tick.
type Position struct {
	Rev       node.Rev
	Placement uint64 // changes whenever an unchanged node may have another conductor
	CutOff    bool   // the log's leader has been silent for too long
	Leaving   bool
}

// Config holds what a Hub reads.
type Config struct {
	Changes  persistence.ChangeLog
	Position func() Position
	OwnerOf  func(*node.Node) string
	Limits   func() *limits.Limits
	Logger   *slog.Logger
}

// tick is a position, and the way to wait for the next one.
type tick struct {
	Position
	outdated [wakeGroups]chan struct{} // closed, one after the other, when there is a newer tick
}

// Hub wakes watchers and long polls at common revisions, so that they can share messages and a commit wakes none of them.
// Its goroutine runs only while there are waiters.
type Hub struct {
	cfg      Config
	life     context.Context
	groups   atomic.Uint32
	newest   atomic.Pointer[tick]
	messages messageCache
	encoders chan struct{} // one for each message that is being encoded

	mu       sync.Mutex // guards the fields below
	waiters  int
	running  bool
	projects map[string]int // the waiters of each project, and under "" those of the system scope
}

// NewHub returns a hub whose watches and long polls end with ctx.
func NewHub(ctx context.Context, cfg Config) *Hub {
	return &Hub{cfg: cfg, life: ctx, encoders: make(chan struct{}, maxEncoders), projects: map[string]int{}}
}

// Join admits a watch, a long poll or a console viewer of a project, "" = of the system scope. It must call leave once.
//
// A quarter of the connections stays free for other requests. An eighth of the places is kept for the system scope, and a project gets
// a place only while it holds fewer than are left for the others (A5).
func (h *Hub) Join(project string) (leave func(), err error) {
	places := h.cfg.Limits().Connections * 3 / 4
	h.mu.Lock()
	defer h.mu.Unlock()
	switch own, ofProjects := h.projects[project], h.waiters-h.projects[""]; {
	case h.waiters >= places:
		return nil, busy("Too many watches and waiting requests: wanted at most %d, three quarters of api.max_connections. Ask another conductor, or try again later.", places)
	case project != "" && own >= places-(places+7)/8-ofProjects:
		return nil, busy("This project has %d watches, console viewers and waiting requests here, which is its share: close some, or ask another conductor.", own)
	}
	h.waiters++
	h.projects[project]++
	if !h.running {
		h.running = true
		h.advance()
		go h.run()
	}
	return func() { h.leave(project) }, nil
}

func busy(format string, count int) error {
	return &wire.Refusal{Status: http.StatusServiceUnavailable, Reason: limits.ReasonBusy, Text: fmt.Sprintf(format, count)}
}

func (h *Hub) leave(project string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.waiters--
	if h.projects[project]--; h.projects[project] == 0 {
		delete(h.projects, project)
	}
}

// Waiters counts those who have joined and not left.
func (h *Hub) Waiters() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.waiters
}

// now is the newest tick; it is valid for those who have joined.
func (h *Hub) now() *tick { return h.newest.Load() }

func (h *Hub) run() {
	for {
		h.mu.Lock()
		waiters := h.waiters
		h.running = waiters > 0
		h.mu.Unlock()
		if waiters == 0 {
			h.messages.clear()
			return
		}
		spread := time.Duration(waiters) * pacePerWaiter
		if old := h.advance(); old != nil {
			h.wake(old, spread)
		} else {
			spread = 0
		}
		if !ctxtime.Sleep(h.life, minPace-spread) {
			return
		}
	}
}

// group picks the channel of tick.outdated for a new waiter.
func (h *Hub) group() uint32 { return h.groups.Add(1) % wakeGroups }

// wake spreads the groups over time. Thousands of goroutines that became runnable at once would delay commits and raft's heartbeats.
func (h *Hub) wake(old *tick, spread time.Duration) {
	var pause time.Duration
	for _, group := range old.outdated {
		close(group)
		if pause += spread / wakeGroups; pause >= time.Millisecond {
			ctxtime.Sleep(h.life, pause)
			pause = 0
		}
	}
}

// advance publishes a new tick if anything has changed, and returns the tick that it replaces.
func (h *Hub) advance() *tick {
	at := h.cfg.Position()
	old := h.now()
	if old != nil && old.Position == at {
		return nil
	}
	next := &tick{Position: at}
	for i := range next.outdated {
		next.outdated[i] = make(chan struct{})
	}
	h.newest.Store(next)
	return old
}
