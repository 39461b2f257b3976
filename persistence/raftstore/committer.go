// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"runtime"
	"slices"
	"sync"
	"time"

	"ferrite/persistence"
	"ferrite/persistence/state"
)

// committer feeds proposals to the log in the order of their arrival. One goroutine sends, so that whatever is pending
// becomes one write of the log file; one settles, in log order.
type committer struct {
	s        *Store
	inflight chan sentGroup
	slots    chan struct{} // one for each group under way
	ended    sync.WaitGroup

	mu      sync.Mutex // guards the fields below
	wake    sync.Cond
	pending []*proposal
	closed  bool
}

// sentGroup is proposals that the log has been handed together.
type sentGroup struct {
	proposals []*proposal
	settled   chan struct{} // is closed when all have their answer
}

func newCommitter(s *Store) *committer {
	c := &committer{s: s, inflight: make(chan sentGroup, groups), slots: make(chan struct{}, groups)}
	c.wake.L = &c.mu
	c.ended.Go(c.send)
	c.ended.Go(c.settle)
	return c
}

func (c *committer) add(p *proposal) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return persistence.ErrClosed
	}
	c.pending = append(c.pending, p)
	c.wake.Signal()
	return nil
}

// close refuses later proposals and waits until those before are settled, or limit has passed.
func (c *committer) close(limit time.Duration) {
	c.mu.Lock()
	c.closed = true
	c.wake.Signal()
	c.mu.Unlock()
	done := make(chan struct{})
	go func() { c.ended.Wait(); close(done) }()
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case <-done:
	case <-timer.C:
	}
}

func (c *committer) send() {
	defer close(c.inflight)
	for {
		c.slots <- struct{}{}
		group := c.take()
		if group == nil {
			return
		}
		var to *line
		if c.s.full.Load() {
			group = refuseForeign(group)
		}
		if c.s.port != nil && !c.s.leading() {
			if group = refuseForeign(group); len(group) > 0 {
				to = c.s.toLeader(c.s.life, leaderWait)
			}
		}
		went := group[:0]
		for _, p := range group {
			if p.state.CompareAndSwap(waiting, sent) {
				p.future = c.s.hand(p, to)
				went = append(went, p)
			}
		}
		settled := make(chan struct{})
		c.inflight <- sentGroup{went, settled}
		if c.gathersAfter(len(went), to) {
			<-settled
		}
	}
}

// gathersAfter reports whether the next group waits for this one. Each group of a replicated log costs every member a sync and two
// messages, so a leader whose proposals queue keeps only one under way. A proposal that came alone holds up nothing.
func (c *committer) gathersAfter(size int, to *line) bool {
	appendedHere := to == nil && c.s.leading()
	return size > 1 && c.s.port != nil && appendedHere
}

// refuseForeign answers other members' proposals at once, and returns the rest. During a handover the old and the new leader forward
// to each other; if these refusals were settled in order, each would wait behind a write that waits for the other.
func refuseForeign(group []*proposal) []*proposal {
	return slices.DeleteFunc(group, func(p *proposal) bool {
		if p.foreign {
			p.done(0, errNotLeader)
		}
		return p.foreign
	})
}

// take waits for proposals; nil = closed and nothing left.
func (c *committer) take() []*proposal {
	c.mu.Lock()
	defer c.mu.Unlock()
	for len(c.pending) == 0 {
		if c.closed {
			return nil
		}
		c.wake.Wait()
		c.mu.Unlock()
		runtime.Gosched() // writers that are ready to run join the group
		c.mu.Lock()
	}
	n := min(len(c.pending), groupSize)
	group := c.pending[:n:n]
	c.pending = c.pending[n:]
	if len(c.pending) == 0 {
		c.pending = nil
	}
	return group
}

func (c *committer) settle() {
	for group := range c.inflight {
		for _, p := range group.proposals {
			c.answer(p)
		}
		close(group.settled)
		<-c.slots
	}
}

func (c *committer) answer(p *proposal) {
	if err := p.future.Error(); err != nil {
		c.s.failed(p, err)
		return
	}
	out, _ := p.future.Response().(state.Outcome)
	if out.Err != nil {
		out.Rev = 0
	}
	if _, far := p.future.(*forwarded); far {
		out = c.s.here(out)
	}
	p.done(out.Rev, out.Err)
}
