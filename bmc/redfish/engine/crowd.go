// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"runtime/metrics"
	"sync/atomic"
	"time"
)

// A TLS handshake costs up to a millisecond of CPU, and goroutines have no priorities. If readings began handshakes faster than the
// cores end them, the log and the API would queue behind thousands of them, for longer than disk_timeout (Q1).
const (
	crowdPerCore = 32 // goroutines that wait for a core
	crowdPause   = time.Millisecond
	longestYield = 20 * time.Millisecond // of one connection, so that no other load can stop the power sync
)

// crowd holds new connections back while the process is short of CPU. A nil crowd holds nothing back.
type crowd struct {
	present func() bool
	yielded atomic.Pointer[time.Time] // when a connection last waited
}

// coresAreCrowded reports whether many goroutines are ready to run.
func coresAreCrowded() bool {
	samples := [...]metrics.Sample{{Name: "/sched/goroutines/runnable:goroutines"}, {Name: "/sched/gomaxprocs:threads"}}
	metrics.Read(samples[:])
	return samples[0].Value.Uint64() > crowdPerCore*samples[1].Value.Uint64()
}

func (c *crowd) isPresent() bool { return c != nil && c.present() }

// yield waits a little for the crowd to pass.
func (c *crowd) yield() {
	began := time.Now()
	for time.Since(began) < longestYield && c.isPresent() {
		time.Sleep(crowdPause)
		c.yielded.Store(new(time.Now()))
	}
}

// setsThePace reports whether connections have lately waited for the CPU, so that a higher rate would not help.
func (c *crowd) setsThePace() bool {
	if c == nil {
		return false
	}
	last := c.yielded.Load()
	return last != nil && time.Since(*last) < time.Second
}
