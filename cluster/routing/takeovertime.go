// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"context"
	"sync"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// takeoverTimes measures how long the nodes of a conductor that is gone take until they are active here. The detection time before
// that depends on the gossip profile.
type takeoverTimes struct {
	mu     sync.Mutex // guards below
	gone   time.Time  // when a member was first seen gone whose nodes are not all active yet; zero = none
	turn   int        // counts Views, so that only the newest is waited for
	waits  bool       // nodes are being activated
	counts [len(takeoverBuckets)]uint64
	count  uint64
	sum    float64
}

// Takeovers are how long takeovers took.
type Takeovers struct {
	Count   uint64
	Sum     float64            // seconds
	Buckets map[float64]uint64 // how many took so many seconds at most
}

// takeoverBuckets bound the histogram, in seconds.
var takeoverBuckets = [...]float64{0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 30}

// takeoverMost is how long activation is waited for; a node that is deleted meanwhile would never be active.
const takeoverMost = time.Minute

// lost notes that a member is gone.
func (t *takeoverTimes) lost() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.gone.IsZero() {
		t.gone = time.Now()
	}
}

// watchTakeover is called for each View once nodes are placed by it; if a member was lost it waits until all wanted nodes are active.
// A member that had handed over its nodes leaves none to take over.
func (f *Follower) watchTakeover(ctx context.Context, gained int) {
	t := &f.takeoverTimes
	t.mu.Lock()
	defer t.mu.Unlock()
	t.turn++
	if gained == 0 && !t.waits {
		t.gone = time.Time{}
	}
	if t.gone.IsZero() {
		return
	}
	t.waits = true
	turn, began := t.turn, t.gone
	wanted := 0
	f.Store.Nodes(nil, func(n *node.Node) bool {
		if f.Place.Mine(n) {
			wanted++
		}
		return true
	})
	go func() {
		for time.Since(began) < takeoverMost && ctx.Err() == nil {
			if f.Active() >= wanted {
				t.done(turn, time.Since(began))
				return
			}
			ctxtime.Sleep(ctx, 2*time.Millisecond)
		}
		t.done(turn, 0)
	}()
}

// done ends the measurement of a View; a newer one continues independently.
func (t *takeoverTimes) done(turn int, took time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if turn != t.turn {
		return
	}
	t.gone, t.waits = time.Time{}, false
	if took == 0 {
		return
	}
	t.count++
	t.sum += took.Seconds()
	for i, b := range takeoverBuckets {
		if took.Seconds() <= b {
			t.counts[i]++
		}
	}
}

// figures are the measurements so far.
func (t *takeoverTimes) figures() Takeovers {
	t.mu.Lock()
	defer t.mu.Unlock()
	out := Takeovers{Count: t.count, Sum: t.sum, Buckets: map[float64]uint64{}}
	for i, n := range t.counts {
		out.Buckets[takeoverBuckets[i]] = n
	}
	return out
}
