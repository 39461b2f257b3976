// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"slices"
	"time"

	"ferrite/internal/sched/ctxtime"
)

// queryLog has, for each BMC, the times at which it was asked for its power state. They count from the log's start.
type queryLog [][]time.Duration

// logQueries watches the BMCs' counters for some time.
func (m *machines) logQueries(ctx context.Context, length time.Duration) queryLog {
	const resolution = 50 * time.Millisecond

	seen := make([]uint64, m.Len())
	for i := range seen {
		seen[i] = m.queries(i)
	}

	log := make(queryLog, m.Len())
	start := time.Now()
	for time.Since(start) < length && ctxtime.Sleep(ctx, resolution) {
		now := time.Since(start)
		for i := range seen {
			if count := m.queries(i); count > seen[i] {
				seen[i] = count
				log[i] = append(log[i], now)
			}
		}
	}
	return log
}

// oldest is the longest time for which a BMC was not asked.
func (l queryLog) oldest(end time.Duration) (age time.Duration) {
	for _, times := range l {
		var last time.Duration
		for _, at := range times {
			age = max(age, at-last)
			last = at
		}
		age = max(age, end-last)
	}
	return age
}

// readings returns when the readings of all BMCs began, in order. Queries within a quarter of the interval are one
// reading, because Ironic fetches a Redfish system three times for each.
func (l queryLog) readings(interval time.Duration) (starts []time.Duration) {
	for _, times := range l {
		var next time.Duration
		for _, at := range times {
			if at >= next {
				starts = append(starts, at)
				next = at + interval/4
			}
		}
	}

	slices.Sort(starts)
	return starts
}
