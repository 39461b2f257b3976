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

// Waited is Since for a wait that protects a machine. Another clock may have written the moment, so only the time for
// which this conductor has served the node counts (S11).
func (e *Env) Waited(t time.Time) time.Duration {
	return min(e.Since(t), e.Now.Sub(e.Facts.ServedSince))
}

// SteppedWithin reports whether the clock has jumped forward in the last span of time.
func (f *Facts) SteppedWithin(span time.Duration) bool {
	return f.Skipped != nil && f.Skipped(f.Now.Add(-span)) > 0
}

// MayGoOff is Node.MayGoOff without the steps of the clock, which end no shutdown. The record does not say when the power-off was sent,
// so the steps of the hour before its end count too.
func (f *Facts) MayGoOff(n *Node) bool {
	if f.Skipped == nil || n.MayGoOffTill.IsZero() {
		return n.MayGoOff(f.Now)
	}
	return n.MayGoOff(f.Now.Add(-f.Skipped(n.MayGoOffTill.Add(-time.Hour))))
}
