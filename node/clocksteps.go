// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "time"

// ClockSteps returns how much of the time since a moment the conductor's clock has jumped over; nil = it has never been stepped.
type ClockSteps func(since time.Time) time.Duration

// Since returns the time that has really passed since a moment in the record.
func (e *Env) Since(t time.Time) time.Duration {
	if e.Facts.Skipped == nil {
		return e.Now.Sub(t)
	}
	return e.Now.Sub(t) - e.Facts.Skipped(t)
}

// SteppedWithin reports whether the clock has jumped forward in the last span of time.
func (f *Facts) SteppedWithin(span time.Duration) bool {
	return f.Skipped != nil && f.Skipped(f.Now.Add(-span)) > 0
}
