// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wallclock

import (
	"slices"
	"sync"
	"time"
)

const (
	// leastStep is more than two readings of the clocks differ by, and less than any timeout that matters.
	leastStep = 2 * time.Second
	mostSteps = 16
)

// gap is a span of wall time that a step has jumped over.
type gap struct{ from, to time.Time }

var clock struct {
	sync.Mutex
	last  time.Time     // the latest reading, with its monotonic part
	shift time.Duration // see Shift
	gaps  []gap         // oldest first
}

// Now returns the time. It notices a step before it returns a time from after that step.
func Now() time.Time {
	clock.Lock()
	defer clock.Unlock()
	return read(0)
}

// Shift steps the clock of this package, so that tests need not touch the host's.
func Shift(by time.Duration) {
	clock.Lock()
	defer clock.Unlock()
	read(by)
}

// Unshift takes all shifts back and forgets all steps, so that one test leaves none to the next.
func Unshift() {
	clock.Lock()
	defer clock.Unlock()
	clock.shift, clock.gaps = 0, nil
}

// read reads the clock after a further shift. The caller holds the lock.
func read(shifted time.Duration) time.Time {
	host, before := time.Now(), clock.last
	clock.last = host
	clock.shift += shifted
	step := shifted
	if !before.IsZero() {
		step += host.Round(0).Sub(before.Round(0)) - host.Sub(before) // wall time less monotonic time
	}
	now := host.Add(clock.shift)
	if step.Abs() >= leastStep {
		clock.gaps = afterStep(clock.gaps, now.Round(0), step)
	}
	return now
}

// afterStep returns the gaps after a step that has ended at now.
func afterStep(gaps []gap, now time.Time, step time.Duration) []gap {
	if step > 0 {
		gaps = append(gaps, gap{now.Add(-step), now})
		return gaps[max(0, len(gaps)-mostSteps):]
	}
	// The clock will pass through the time after now after all.
	gaps = slices.DeleteFunc(gaps, func(g gap) bool { return !g.from.Before(now) })
	if last := len(gaps) - 1; last >= 0 && gaps[last].to.After(now) {
		gaps[last].to = now
	}
	return gaps
}

// Skipped returns how much of the wall time since t the clock has jumped over.
func Skipped(t time.Time) time.Duration {
	clock.Lock()
	defer clock.Unlock()
	read(0)
	var sum time.Duration
	for _, g := range clock.gaps {
		sum += max(0, min(g.to.Sub(t), g.to.Sub(g.from)))
	}
	return sum
}

// Since returns the time that has passed since a stored time, without the steps.
func Since(t time.Time) time.Duration { return Now().Round(0).Sub(t) - Skipped(t) }
