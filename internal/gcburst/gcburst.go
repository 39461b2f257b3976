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
	length          = 2 * time.Second // the heap is measured again after it
	usualPercent    = 100
	backlogPercent  = 50 // less would take the CPU that the backlog needs to drain
	maxExtraPercent = 300
	maxExtraBytes   = 256 << 20

	// Garbage does not take the heap beyond budget, which leaves a process of 1 GB room for the runtime's own memory. A heap that does
	// not fit regains room as it grows, and none has less than leastPercent: the collector's work rises steeply below that.
	budget       = 750e6
	leastPercent = 25
	step         = 5 // setting the target stops the world, so it follows the heap in steps of this percentage
)

var (
	active, renewed atomic.Bool
	backlogs        atomic.Int32
	watching        sync.Once

	mu      sync.Mutex // guards applied
	applied = usualPercent
)

// Begin raises the collector's target until two seconds pass without a call.
func Begin() {
	renewed.Store(true)
	if !active.Load() && os.Getenv("GOGC") == "" && !active.Swap(true) {
		renew()
	}
}

// renew continues the burst, or ends it.
func renew() {
	if renewed.Swap(false) {
		time.AfterFunc(length, renew)
	} else {
		active.Store(false)
	}
	adjust()
}

// Backlog lowers the collector's target until the first collection after end is called. Thousands of waiting requests take more memory
// than the fleet, and the usual target would double that while the CPUs wait for the disk.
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
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}}
	metrics.Read(heap)
	percent := percentFor(heap[0].Value.Uint64()+heap[1].Value.Uint64(), active.Load())
	if backlogs.Load() > 0 {
		percent = min(percent, backlogPercent)
	}
	if percent != applied {
		debug.SetGCPercent(percent)
		if applied == off {
			debug.SetMemoryLimit(ownLimit)
		}
		applied = percent
	}
}

func percentFor(live uint64, burst bool) int {
	live = max(live, 1)
	percent := uint64(usualPercent)
	if burst {
		percent += min(maxExtraPercent, 100*maxExtraBytes/live)
	}
	percent = min(percent, 100*(max(live, budget)-min(live, budget))/live)
	return int(max(percent/step*step, leastPercent))
}
