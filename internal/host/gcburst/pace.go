// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package gcburst

import (
	"runtime/metrics"
	"time"
)

const (
	burstPace = 50e6 // bytes a second; the power sync of 50,000 nodes makes far less garbage
	glance    = 200 * time.Millisecond
)

// watchPace begins or continues a burst if the process allocates quickly during the time to come. So no bulk work has to announce itself.
func watchPace(during time.Duration) {
	if !isLarge() {
		return
	}
	before, since := allocated(), time.Now()
	time.AfterFunc(during, func() {
		if float64(allocated()-before) >= burstPace*time.Since(since).Seconds() {
			Begin()
		}
	})
}

// isLarge reports whether the heap has less than Go's usual room when calm.
func isLarge() bool { return liveHeap() > calmHeap/2 }

func allocated() uint64 {
	m := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(m)
	return m[0].Value.Uint64()
}
