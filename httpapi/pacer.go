// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/httpapi/internal/limits"
	"ferrite/httpapi/wire"
	"ferrite/node"
)

const (
	minPace       = 50 * time.Millisecond  // between two messages of a watch
	pacePerWaiter = 100 * time.Microsecond // keeps all watchers together at 10,000 writes a second
	wakeGroups    = 128
)

// position is the state of the conductor at one tick of the pacer.
type position struct {
	rev       node.Rev
	placement uint64
	cutOff    bool // the log's leader has been silent for Config.StaleAfter
	leaving   bool
}

// tick is a position, and the way to wait for the next one.
type tick struct {
	position
	outdated [wakeGroups]chan struct{} // closed, one after the other, when there is a newer tick
}

// pacer wakes watchers and long polls at common revisions, so that they can share messages and a commit wakes none of them (ADR 23).
// Its goroutine runs only while there are waiters.
type pacer struct {
	s      *Server
	groups atomic.Uint32
	newest atomic.Pointer[tick]

	mu      sync.Mutex // guards the fields below
	waiters int
	running bool
	shares  waiterShares
}

// join admits a waiter of a project ("" = of the system scope), which must call leave. A quarter of the connections stays free for other
// requests.
func (p *pacer) join(project string) error {
	limit := p.s.gate.Limits().Connections * 3 / 4
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.waiters >= limit {
		return &wire.Refusal{
			Status: http.StatusServiceUnavailable, Reason: limits.ReasonBusy,
			Text: "Too many watches and waiting requests: wanted at most " + strconv.Itoa(limit) + ", three quarters of api.max_connections. Ask another conductor, or try again later.",
		}
	}
	if err := p.shares.take(project, limit); err != nil {
		return err
	}
	p.waiters++
	if !p.running {
		p.running = true
		p.advance()
		go p.run()
	}
	return nil
}

func (p *pacer) leave(project string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.waiters--
	p.shares.release(project)
}

func (p *pacer) count() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.waiters
}

// now is the newest tick; it is valid between join and leave.
func (p *pacer) now() *tick { return p.newest.Load() }

func (p *pacer) run() {
	for {
		p.mu.Lock()
		waiters := p.waiters
		p.running = waiters > 0
		p.mu.Unlock()
		if waiters == 0 {
			p.s.messages.clear()
			return
		}
		spread := time.Duration(waiters) * pacePerWaiter
		if old := p.advance(); old != nil {
			p.wake(old, spread)
		} else {
			spread = 0
		}
		if !p.sleep(minPace - spread) {
			return
		}
	}
}

// group picks the channel of tick.outdated for a new waiter.
func (p *pacer) group() uint32 { return p.groups.Add(1) % wakeGroups }

// wake spreads the groups over time. Thousands of goroutines that became runnable at once would delay commits and raft's heartbeats.
func (p *pacer) wake(old *tick, spread time.Duration) {
	var pause time.Duration
	for _, group := range old.outdated {
		close(group)
		if pause += spread / wakeGroups; pause >= time.Millisecond {
			p.sleep(pause)
			pause = 0
		}
	}
}

// sleep reports false when the server ends.
func (p *pacer) sleep(d time.Duration) bool {
	select {
	case <-p.s.life.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// advance publishes a new tick if anything has changed, and returns the tick that it replaces.
func (p *pacer) advance() *tick {
	s := p.s
	at := position{rev: s.cfg.Changes.Applied(), placement: s.placement(), cutOff: s.silence() > s.cfg.StaleAfter, leaving: s.leaving.Load()}
	old := p.now()
	if old != nil && old.position == at {
		return nil
	}
	next := &tick{position: at}
	for i := range next.outdated {
		next.outdated[i] = make(chan struct{})
	}
	p.newest.Store(next)
	return old
}
