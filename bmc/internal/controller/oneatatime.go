// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import "time"

const (
	narrowTime    = 24 * time.Hour  // for which a BMC gets one request at a time after it has refused a second
	abandonedTime = 2 * time.Minute // for which a BMC may go on with a request whose client has left
)

// Cause is what may explain a refusal.
type Cause int

// The causes.
const (
	Itself    Cause = iota // the BMC had no other request of ours
	Overlap                // another was in flight; a repeat is sent alone
	Abandoned              // the BMC may still work on one that was given up
)

// SetSingle notes whether the BMC says that it takes only one request at a time.
func (q *Queue) SetSingle(single bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.single = single
}

func (q *Queue) oneAtATime() bool {
	return q.single || !q.narrowed.IsZero() && time.Since(q.narrowed) < narrowTime
}

// areRivals reports whether a BMC that takes one request at a time cannot have both. A refusal slows a shared controller only to one for
// each system, because it may just have been overloaded, and all its machines would then wait in one line.
func (q *Queue) areRivals(a, b *Place) bool { return q.single || !q.shared() || a.system == b.system }

// noteOverlaps marks a request that is admitted, and its rivals in flight. Any of them may be the one that arrives last.
func (q *Queue) noteOverlaps(p *Place) {
	for i := range q.flying {
		if f := &q.flying[i]; !f.interrupted && q.areRivals(f, p) {
			f.overlaps, p.overlaps = true, true
		}
	}
}

// Abandon notes a request that has ended without an answer. Unless it was cancelled, that counts only at a BMC that takes one at a time:
// any other has rather restarted, and its refusals then mean a forgotten session.
func (q *Queue) Abandon(cancelled bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if cancelled || q.oneAtATime() {
		q.abandoned = time.Now()
	}
}

// MayBeOccupied reports whether the BMC could refuse a request because of another.
func (q *Queue) MayBeOccupied() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.oneAtATime() || time.Since(q.abandoned) < abandonedTime
}

// Explain takes the refusal of a request that still has its place. If another request may be the cause, the BMC gets one at a time from
// now on. That ends if it refuses the same path alone too, as for a missing license.
func (q *Queue) Explain(p Place) Cause {
	q.mu.Lock()
	defer q.mu.Unlock()
	cause := Abandoned
	switch at := q.find(p); {
	case at < 0 || q.flying[at].overlaps:
		cause = Overlap
	case time.Since(q.abandoned) >= abandonedTime:
		if q.suspect == p.request.Path {
			q.narrowed, q.suspect = time.Time{}, ""
		}
		return Itself
	case q.isCommand(&p): // no reading may get in before its next try
		q.holdPlaces()
	}
	if !q.oneAtATime() {
		q.narrowed, q.suspect = time.Now(), p.request.Path
	}
	return cause
}

// noteSuccess learns that the BMC is free, and perhaps that it has refused this path only because of another request.
func (q *Queue) noteSuccess(p Place) {
	q.abandoned = time.Time{}
	if q.suspect == p.request.Path {
		q.suspect = ""
	}
}
