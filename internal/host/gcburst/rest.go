// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package gcburst

import (
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// The runtime collects every two minutes, however little garbage there is. With 50,000 nodes that costs more than reading their BMCs. Only
// a collector that is off skips those collections, so a resting one is off, and a memory limit stands in for its target (ADR 66).

// LongestRest is the longest time between two collections.
const LongestRest = 10 * time.Minute

const (
	restAfter = 100 * time.Second // without a collection; the runtime's own is due at 120 s
	off       = -1
)

// mu guards these.
var (
	quiet    *time.Timer // begins the rest, and then ends it
	ownLimit int64       // the process's memory limit, while applied is off
)

// collected ends a rest, and begins to count the time until the next.
func collected() {
	looking.Do(measureBudget)
	adjust()
	watchPace(glance)
	mu.Lock()
	defer mu.Unlock()
	setTimer(restAfter, rest)
}

// setTimer replaces the timer. mu is held.
func setTimer(d time.Duration, fn func()) {
	if quiet != nil {
		quiet.Stop()
	}
	quiet = time.AfterFunc(d, fn)
}

// rest lets the process grow by what the heap has left until its target. The next adjust ends that.
func rest() {
	mu.Lock()
	defer mu.Unlock()
	m := []metrics.Sample{
		{Name: "/gc/heap/goal:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"},
	}
	metrics.Read(m)
	target, heap, process := m[0].Value.Uint64(), m[1].Value.Uint64(), processMemory()
	if applied == off || active.Load() || heap >= target {
		return
	}
	ownLimit = debug.SetMemoryLimit(-1)
	debug.SetMemoryLimit(min(ownLimit, int64(process+target-heap)))
	debug.SetGCPercent(off)
	applied = off
	setTimer(LongestRest-restAfter, adjust) // the runtime's collection is overdue then
}
