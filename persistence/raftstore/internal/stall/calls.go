// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stall

import (
	"sync/atomic"
	"time"
)

// Calls counts the calls of one kind that are under way, in two generations: new calls join one, and the watch waits for the other to end.
// The zero value is ready for use.
type Calls struct {
	newest  atomic.Uint32 // the generation that new calls join, 0 or 1
	running [2]atomic.Int64
}

// Call is a call that is under way.
type Call struct{ running *atomic.Int64 }

// Begin notes the start of a call.
func (c *Calls) Begin() Call {
	running := &c.running[c.newest.Load()]
	running.Add(1)
	return Call{running}
}

// End notes that the call has returned.
func (c Call) End() { c.running.Add(-1) }

// turn begins a new generation if the older one has ended, and reports whether it has.
func (c *Calls) turn() bool {
	older := 1 - c.newest.Load()
	if c.running[older].Load() > 0 {
		return false
	}
	c.newest.Store(older)
	return true
}

// Kind describes calls that a Watch times.
type Kind struct {
	Calls *Calls
	// Name completes "... has not returned", as in "a write of the log".
	Name string
	// Bulk marks calls that move any amount of data, so that they may take long on a sound disk.
	Bulk bool
	// WaitsForRoom marks calls that wait on purpose while the disk is full.
	WaitsForRoom bool
}

const (
	// mostSyncs bounds the syncs in one call. The longest is an append that has to wait for the log's next file and for a cut of the log.
	mostSyncs = 16
	// bulkTimeouts is how many times the timeout a bulk call may take.
	bulkTimeouts = 20
)

// timed is a Kind with the age of its oldest call.
type timed struct {
	Kind
	age     time.Duration // a lower bound; 0 = no call has lasted from one look to the next
	slowest time.Duration // of the probes during that call
	overdue bool          // that call has taken longer than the disk's speed explains
}

// advance accounts for the time since the last look.
func (t *timed) advance(step, timeout time.Duration, p *prober) {
	if t.Calls.turn() || t.WaitsForRoom && p.last.full {
		*t = timed{Kind: t.Kind}
		return
	}
	t.age, t.slowest = t.age+step, max(t.slowest, min(p.latency(), timeout))
	if t.Bulk {
		timeout *= bulkTimeouts
	}
	t.overdue = t.overdue || t.age >= timeout+mostSyncs*t.slowest
}
