// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"slices"
	"sort"
	"time"
)

// Queue holds what is yet to happen, and is the only clock.
type Queue struct {
	now time.Duration
	due []task // the latest first
}

type task struct {
	at time.Duration
	do func()
}

// Now returns the time since the start.
func (q *Queue) Now() time.Duration { return q.now }

// Stamp returns a time that no other event has, because the laws tell cause from effect by their times.
func (q *Queue) Stamp() time.Duration {
	q.now += time.Microsecond
	return q.now
}

// After schedules a function. Those of the same time run in the order in which they were scheduled.
func (q *Queue) After(wait time.Duration, do func()) {
	at := q.now + wait
	place := sort.Search(len(q.due), func(k int) bool { return q.due[k].at <= at })
	q.due = slices.Insert(q.due, place, task{at, do})
}

// Next runs the earliest function, and reports whether there was one.
func (q *Queue) Next() bool {
	if len(q.due) == 0 {
		return false
	}
	last := len(q.due) - 1
	next := q.due[last]
	q.due = q.due[:last]
	q.now = max(q.now, next.at)
	next.do()
	return true
}
