// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package gcburst

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"sync/atomic"
	"time"
)

const (
	length          = 2 * time.Second  // the heap is measured again after it
	linger          = 10 * time.Second // the end of a burst costs a large heap a collection, which the next command would wait for
	usualPercent    = 100
	maxExtraPercent = 300
	maxExtraBytes   = 256 << 20

	// Without load, garbage does not take the heap beyond calmHeap, so that 50,000 nodes rest in 1 GB. A heap that does
	// not fit regains room as it grows.
	calmHeap     = 750e6
	burstHeap    = 1200e6 // the same in a burst, so that they can all shut down in 2 GB; the live heap is room once more in any case
	leastPercent = 25     // the collector's work rises steeply below that
	step         = 5      // setting the target stops the world, so it follows the heap in steps of this percentage
)

// load is what the process is doing.
type load int

const (
	calm load = iota
	burst
	backlog
)

var (
	active, renewed atomic.Bool
	backlogs        atomic.Int32
	watching        sync.Once

	mu      sync.Mutex // guards applied
	applied = usualPercent
)

// Begin raises the collector's target until two seconds pass without a call, or ten beside a large heap.
func Begin() {
	renewed.Store(true)
	if !active.Load() && os.Getenv("GOGC") == "" && !active.Swap(true) {
		renew(0)
	}
}

// renew continues the burst, or ends it. idle is the time since its last renewal.
func renew(idle time.Duration) {
	looking.Do(measureBudget)
	if renewed.Swap(false) {
		idle = 0
	}
	if idle == 0 || idle < linger && isLarge() {
		time.AfterFunc(length, func() { renew(idle + length) })
		watchPace(length * 3 / 4)
	} else {
		active.Store(false)
	}
	adjust()
}

// Backlog holds the collector's target at Go's usual one until the first collection after end is called. Thousands of
// waiting requests take more memory than the fleet, so a burst adds nothing. Less would take the CPU that drains them.
func Backlog() (end func()) {
	backlogs.Add(1)
	if os.Getenv("GOGC") == "" {
		adjust()
	}
	return func() { backlogs.Add(-1) } // the last collection has measured a heap that is gone, so the target must not follow it
}

// Watch keeps the collector's target within the budget from now on.
func Watch() {
	if os.Getenv("GOGC") == "" {
		watching.Do(func() { afterEachCollection(collected) })
	}
}

func afterEachCollection(fn func()) {
	runtime.AddCleanup(new(*byte), func(fn func()) { // a pointer shares its memory with no other object
		afterEachCollection(fn)
		fn()
	}, fn)
}

// adjust fits the target to the present heap, and ends a rest.
func adjust() {
	mu.Lock()
	defer mu.Unlock()
	percent := percentFor(liveHeap(), budget, presentLoad())
	if percent != applied {
		debug.SetGCPercent(percent)
		if applied == off {
			debug.SetMemoryLimit(ownLimit)
		}
		applied = percent
	}
}

// liveHeap returns the bytes that the last collection has kept.
func liveHeap() uint64 {
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}}
	metrics.Read(heap)
	return heap[0].Value.Uint64() + heap[1].Value.Uint64()
}

func presentLoad() load {
	switch {
	case backlogs.Load() > 0:
		return backlog
	case active.Load():
		return burst
	default:
		return calm
	}
}

// percentFor returns the room for garbage, as a percentage of the live heap. Both together should fit into most bytes.
func percentFor(live, most uint64, l load) int {
	live = max(live, 1)
	room := live
	switch l {
	case calm:
		room = min(room, distance(live, calmHeap))
	case burst:
		room += min(live*maxExtraPercent/100, maxExtraBytes)
		room = min(room, max(distance(live, burstHeap), live))
	case backlog:
	}

	room = min(room, most-min(most, live))
	return int(max(100*room/live/step*step, leastPercent))
}

func distance(a, b uint64) uint64 { return max(a, b) - min(a, b) }
