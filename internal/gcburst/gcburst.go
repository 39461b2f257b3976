// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package gcburst

import (
	"os"
	"runtime/debug"
	"runtime/metrics"
	"sync/atomic"
	"time"
)

const (
	length          = 2 * time.Second // the heap is measured again after it
	usualPercent    = 100
	maxExtraPercent = 300
	maxExtraBytes   = 256 << 20
)

var active, renewed atomic.Bool

// Begin raises the collector's target until two seconds pass without a call.
func Begin() {
	renewed.Store(true)
	if !active.Load() && os.Getenv("GOGC") == "" && !active.Swap(true) {
		adjust()
	}
}

// adjust fits the target to the present heap, or ends the burst.
func adjust() {
	if !renewed.Swap(false) {
		debug.SetGCPercent(usualPercent)
		active.Store(false)
		return
	}
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}}
	metrics.Read(heap)
	debug.SetGCPercent(percentFor(heap[0].Value.Uint64() + heap[1].Value.Uint64()))
	time.AfterFunc(length, adjust)
}

func percentFor(live uint64) int {
	return usualPercent + int(min(maxExtraPercent, 100*maxExtraBytes/max(live, 1))) //nolint:gosec // at most maxExtraPercent
}
