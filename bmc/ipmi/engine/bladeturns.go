// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"time"

	"ferrite/bmc/ipmi/rmcp"
)

// A BMC that bridges has one command outstanding, like any other. So that a blade that hangs or is busy cannot keep it, a job gives up
// its turn after each try, and a job that has missed an answer goes behind all that have not.

// mostMisses caps the count of a job's unanswered tries.
const mostMisses = 100

// bladeTurn is what a job for a blade takes along into the queue.
type bladeTurn struct {
	via    rmcp.Route
	misses uint8
}

// choice is a job that could begin: a call in its queue, or the reading of a poll.
type choice struct {
	call **Call
	poll *waiter
	bladeTurn
}

func (c choice) exists() bool { return c.call != nil || c.poll != nil }

func (c choice) foreground() bool { return c.call != nil && !(*c.call).Slow }

// choices collects the jobs that could begin.
type choices struct {
	first      choice // of the foreground calls and readings that have missed nothing
	background choice // the first background call that has missed nothing
	retry      choice // the job with the fewest misses among the others
	wake       int64  // shard time at which another job may become possible, 0 = never
}

func (s *choices) offer(c choice) {
	best := &s.first
	switch {
	case c.misses > 0:
		best = &s.retry
	case c.call != nil && (*c.call).Slow:
		best = &s.background
	}
	olderPoll := c.poll != nil && best.poll != nil && c.misses == best.misses // the list begins with the newest
	if !best.exists() || c.misses < best.misses || olderPoll {
		*best = c
	}
}

func (s *choices) wakeAt(t int64) {
	if t != 0 && (s.wake == 0 || t < s.wake) {
		s.wake = t
	}
}

// best returns the job that is next. Background calls and retries alternate, so that neither keeps the other out.
func (s *choices) best(retried bool) choice {
	switch {
	case s.first.exists():
		return s.first
	case s.background.exists() && (retried || !s.retry.exists()):
		return s.background
	default:
		return s.retry
	}
}

// choose looks at the record's jobs, in the order in which begin takes them. Without all, it leaves out those that wait for the rates.
func (sh *shard) choose(r *record, all bool) (s choices) {
	free, rested := r.bridge.seqs.free(sh.now)
	if free < slowNeeds {
		s.wakeAt(rested)
	}
	if free < jobNeeds {
		return s
	}
	changeAt := sh.now
	if r.mut != nil {
		changeAt += int64(sh.pause(r))
	}
	calls := func(q **Call) {
		for *q != nil {
			c := *q
			if c.gone.Load() {
				*q = c.next
				continue
			}
			due := c.due
			if c.Mutating && !c.Follows && c.misses == 0 { // else it is part of a change that has had its turn
				due = max(due, changeAt)
			}
			if due > sh.now {
				s.wakeAt(due)
			} else {
				s.offer(choice{call: q, bladeTurn: c.bladeTurn})
			}
			q = &c.next
		}
	}
	calls(&r.mut)
	calls(&r.reads)
	if !all {
		return s
	}
	for w := r.polls; w != nil; w = w.next {
		s.offer(choice{poll: w, bladeTurn: w.bladeTurn})
	}
	if free >= slowNeeds {
		calls(&r.slow)
	}
	return s
}

// beginBridged is begin for a BMC that bridges.
func (sh *shard) beginBridged(r *record) {
	b := r.bridge
	if b.seqs.worn() {
		sh.closeSession(r)
		b.seqs.sessionEnded()
	}
	s := sh.choose(r, true)
	next := s.best(b.retried)
	if next.exists() && !next.foreground() {
		wait := sh.wait(r)
		if wait > 0 && s.background.exists() {
			next = s.background
			wait = sh.untilPass(r, *next.call, wait)
		}
		if wait > 0 {
			s = sh.choose(r, false)
			s.wakeAt(sh.now + int64(wait))
			next = s.best(b.retried)
		}
	}
	switch {
	case next.call != nil:
		r.cur, *next.call = *next.call, (*next.call).next
		r.cur.next = nil
		r.cur.held.CompareAndSwap(&errSiblingBusy, nil)
		if !r.cur.Slow {
			sh.wait(r) // it counts against the rates
		}
	case next.poll != nil:
		r.takePolls(next.via)
	case r.wanted():
		sh.wheel.set(r, sh.now, time.Duration(s.wake-sh.now))
		return
	default:
		sh.settle(r)
		return
	}
	if !s.first.exists() {
		b.retried = next.misses > 0
	}
	if b.bridgeJob = (bridgeJob{via: next.via, misses: next.misses}); next.misses > 0 {
		sh.stats.retransmits.Add(1)
	}
	sh.startJob(r, 0)
}

// takePolls lets the next reading answer the polls for one blade.
func (r *record) takePolls(via rmcp.Route) {
	for q := &r.polls; *q != nil; {
		w := *q
		if w.via != via {
			q = &w.next
			continue
		}
		*q, w.next, r.asking = w.next, r.asking, w
	}
}

// yield puts the running job back into its queue, for at least the time given. Its next try has another rqSeq, and the answers to the
// earlier ones no longer count.
func (sh *shard) yield(r *record, pause time.Duration) {
	misses := r.bridge.misses
	for r.asking != nil {
		w := r.asking
		w.misses = misses
		r.asking, w.next, r.polls = w.next, r.polls, w
	}
	if c := r.cur; c != nil {
		if c.Mutating && c.state.Load() == callSent {
			sh.paceFrom(r)
		}
		c.misses, c.due, r.cur = misses, sh.now+int64(pause), nil
		push(r.queueOf(c), c)
	}
	sh.endJob(r, outcome{})
}
