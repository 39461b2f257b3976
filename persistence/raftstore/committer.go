// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"cmp"
	"runtime"
	"slices"
	"sync"
	"time"

	"ferrite/internal/sched/fair"
	"ferrite/persistence"
	"ferrite/persistence/state"
)

// committer feeds proposals to the log in the order of a fair.Queue (Q1). One goroutine sends, so that whatever is pending becomes one
// write of the log file. Another settles what was appended here, and a third what was forwarded, each in log order.
//
// A follower does not wait for its groups as wholes: the leader orders them again with all others, and an urgent proposal would wait for
// the least urgent one. Only the queue's limit bounds what it has under way.
type committer struct {
	s          *Store
	inflight   chan sentGroup
	slots      chan struct{}  // one for each group under way
	answered   chan *proposal // by the leader; it has room for all that the queue lets out
	unanswered sync.WaitGroup // counts forwarded proposals
	ended      sync.WaitGroup

	mu      sync.Mutex // guards the fields below
	wake    sync.Cond
	pending fair.Queue[*proposal]
	took    time.Duration // see Backlog.Commit
	closed  bool

	gathering *time.Timer // ends the wait of unhurried proposals for others; nil = what is pending goes at once
}

// sentGroup is proposals that the log has been handed together.
type sentGroup struct {
	proposals []*proposal
	settled   chan struct{} // is closed when all have their answer
}

func newCommitter(s *Store) *committer {
	c := &committer{s: s, inflight: make(chan sentGroup, groups), slots: make(chan struct{}, groups), answered: make(chan *proposal, 2*groups*groupSize)}
	c.pending = newPending()
	c.wake.L = &c.mu
	c.ended.Go(c.send)
	c.ended.Go(c.settle)
	c.ended.Go(c.settleForwarded)
	return c
}

// newPending returns an empty queue of proposals.
func newPending() fair.Queue[*proposal] {
	return fair.Queue[*proposal]{
		Limit:     groups * groupSize,
		Abandoned: func(p *proposal) bool { return p.state.Load() == withdrawn },
	}
}

func (c *committer) add(p *proposal) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return persistence.ErrClosed
	}
	c.pending.Push(p.line, p)

	switch {
	case !p.unhurried || c.pending.Len() >= groupSize:
		c.endGathering()
	case c.pending.Len() == 1:
		c.gathering = time.AfterFunc(gatherTime, func() {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.endGathering()
		})
	case c.gathering == nil:
		c.wake.Signal()
	}
	return nil
}

// gatherTime is how long an unhurried proposal waits for others. A write of the log, and waking all its readers, costs more CPU than an entry.
const gatherTime = 4 * time.Millisecond

// endGathering lets the pending proposals go. mu is held.
func (c *committer) endGathering() {
	if c.gathering != nil {
		c.gathering.Stop()
		c.gathering = nil
	}
	c.wake.Signal()
}

// close refuses later proposals and waits until those before are settled, or limit has passed.
func (c *committer) close(limit time.Duration) {
	c.mu.Lock()
	c.closed = true
	c.endGathering()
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
	for {
		c.slots <- struct{}{}
		group := c.take()
		if group == nil {
			break
		}
		var to *line
		if c.s.full.Load() {
			group = c.refuseForeign(group)
		}
		if c.s.port != nil && !c.s.leading() {
			if group = c.refuseForeign(group); len(group) > 0 {
				to = c.s.toLeader(c.s.life, leaderWait)
			}
		}
		group = c.markSent(group)
		if to != nil {
			c.forward(group, to)
		} else {
			c.appendHere(group)
		}
	}
	close(c.inflight)
	c.unanswered.Wait()
	close(c.answered)
}

// markSent returns the proposals that have not been withdrawn, and no longer can be.
func (c *committer) markSent(group []*proposal) []*proposal {
	now, went := time.Now(), group[:0]
	for _, p := range group {
		if !p.state.CompareAndSwap(waiting, sent) {
			c.finish(p, 0)
			continue
		}
		p.handed = now
		went = append(went, p)
	}
	return went
}

func (c *committer) forward(group []*proposal, to *line) {
	c.unanswered.Add(len(group))
	for _, p := range group {
		c.s.forward(p, to, c.answered)
	}
	<-c.slots
}

func (c *committer) appendHere(group []*proposal) {
	for _, p := range group {
		p.future = c.s.appendHere(p)
	}
	settled := make(chan struct{})
	c.inflight <- sentGroup{group, settled}
	if c.gathersAfter(len(group)) {
		<-settled
	}
}

// gathersAfter reports whether the next group waits for this one. Each group of a replicated log costs every member a sync and two
// messages, so a leader whose proposals queue keeps only one under way. A proposal that came alone holds up nothing.
func (c *committer) gathersAfter(size int) bool {
	return size > 1 && c.s.port != nil && c.s.leading()
}

// refuseForeign answers other members' proposals at once, and returns the rest. During a handover the old and the new leader forward
// to each other; if these refusals were settled in order, each would wait behind a write that waits for the other.
func (c *committer) refuseForeign(group []*proposal) []*proposal {
	return slices.DeleteFunc(group, func(p *proposal) bool {
		if p.foreign {
			c.finish(p, 0)
			p.done(0, errNotLeader)
		}
		return p.foreign
	})
}

// take waits for proposals whose turn has come; nil = closed and nothing left.
func (c *committer) take() []*proposal {
	c.mu.Lock()
	defer c.mu.Unlock()
	for {
		if group := c.nextGroup(); len(group) > 0 {
			return group
		}
		if c.closed && c.pending.Len() == 0 {
			return nil
		}
		c.wake.Wait()
		c.mu.Unlock()
		runtime.Gosched() // writers that are ready to run join the group
		c.mu.Lock()
	}
}

func (c *committer) nextGroup() []*proposal {
	if c.gathering != nil {
		return nil
	}
	group := make([]*proposal, 0, min(c.pending.Len(), groupSize))
	for len(group) < groupSize {
		p, ok := c.pending.Pop()
		if !ok {
			break
		}
		group = append(group, p)
	}
	return group
}

// finish frees the place of a proposal that take has returned. took is 0 if the log has not committed it.
func (c *committer) finish(p *proposal, took time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.took = cmp.Or(took, c.took)
	c.pending.Done(p.line)
	if c.pending.Len() > 0 {
		c.wake.Signal()
	}
}

func (c *committer) settleForwarded() {
	for p := range c.answered {
		c.answer(p)
		c.unanswered.Done()
	}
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
		c.finish(p, 0)
		c.s.failed(p, err)
		return
	}
	c.finish(p, time.Since(p.handed))
	out, _ := p.future.Response().(state.Outcome)
	if out.Err != nil {
		out.Rev = 0
	}
	if _, far := p.future.(*forwarded); far {
		out = c.s.here(out)
	}
	p.done(out.Rev, out.Err)
}
