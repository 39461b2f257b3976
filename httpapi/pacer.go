// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/node"
)

const (
	minPace       = 50 * time.Millisecond // between two messages of a watch
	pacePerWaiter = 50 * time.Microsecond // keeps all watchers together at 20,000 writes a second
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
	outdated chan struct{} // closed when there is a newer tick
}

// pacer wakes watchers and long polls at common revisions, so that they can share messages and a commit wakes none of them (ADR 23).
// Its goroutine runs only while there are waiters.
type pacer struct {
	s      *Server
	newest atomic.Pointer[tick]

	mu      sync.Mutex // guards the fields below
	waiters int
	running bool
}

// join admits a waiter, which must call leave. A quarter of the connections stays free for other requests.
func (p *pacer) join() error {
	limit := p.s.limits.Load().Connections * 3 / 4
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.waiters >= limit {
		return &plainError{
			status: http.StatusServiceUnavailable, reason: refusedBusy,
			text: "Too many watches and waiting requests: wanted at most " + strconv.Itoa(limit) + ", three quarters of api.max_connections. Ask another conductor, or try again later.",
		}
	}
	p.waiters++
	if !p.running {
		p.running = true
		p.advance()
		go p.run()
	}
	return nil
}

func (p *pacer) leave() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.waiters--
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
		select {
		case <-p.s.life.Done():
			return
		case <-time.After(max(minPace, time.Duration(waiters)*pacePerWaiter)):
			p.advance()
		}
	}
}

func (p *pacer) advance() {
	s := p.s
	at := position{rev: s.cfg.Changes.Applied(), placement: s.placement(), cutOff: s.silence() > s.cfg.StaleAfter, leaving: s.leaving.Load()}
	old := p.now()
	if old != nil && old.position == at {
		return
	}
	p.newest.Store(&tick{at, make(chan struct{})})
	if old != nil {
		close(old.outdated)
	}
}
