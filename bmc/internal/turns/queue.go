// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package turns

import (
	"context"
	"slices"
	"sync"
)

// rebootsInRow is how many calls of reboots may go ahead of another call, so that the power sync does not starve.
const rebootsInRow = 3

// Queue admits one call for each device. The zero value has no limit across devices.
type Queue struct {
	mu              sync.Mutex // guards below
	width, inside   int
	busy            map[string]bool // by device
	reboots, others []*Turn         // those that wait, by rank and by arrival
	inRow           int             // turns of reboots since another call had one
}

// Turn is the right to make one call.
type Turn struct {
	q        *Queue
	device   string
	rank     Rank
	admitted chan struct{}
	counts   bool // against the width
}

// SetWidth limits the calls across all devices.
func (q *Queue) SetWidth(width int) {
	q.change(func() { q.width = width })
}

// Waiting counts the calls that have no turn yet.
func (q *Queue) Waiting() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.reboots) + len(q.others)
}

// Enter waits for a turn, which the caller must Leave.
func (q *Queue) Enter(ctx context.Context, device string) (*Turn, error) {
	t := &Turn{q: q, device: device, rank: RankOf(ctx), admitted: make(chan struct{})}
	line := &q.others
	if t.rank != "" {
		line = &q.reboots
	}
	q.change(func() {
		at := len(*line)
		for at > 0 && (*line)[at-1].rank > t.rank {
			at--
		}
		*line = slices.Insert(*line, at, t)
	})

	select {
	case <-t.admitted:
	case <-ctx.Done():
	}
	if ctx.Err() == nil {
		return t, nil
	}

	q.change(func() {
		if at := slices.Index(*line, t); at >= 0 {
			*line = slices.Delete(*line, at, at+1)
		} else {
			t.free()
		}
	})
	return nil, context.Cause(ctx)
}

// StepAside keeps the device, and leaves the room to a call for another one.
func (t *Turn) StepAside() { t.q.change(t.uncount) }

// Leave ends the turn.
func (t *Turn) Leave() { t.q.change(t.free) }

func (t *Turn) uncount() {
	if t.counts {
		t.counts = false
		t.q.inside--
	}
}

func (t *Turn) free() {
	t.uncount()
	delete(t.q.busy, t.device)
}

// change applies a change, and admits the calls that fit afterwards.
func (q *Queue) change(apply func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	apply()

	for q.width == 0 || q.inside < q.width {
		switch {
		case q.inRow < rebootsInRow && q.admit(&q.reboots):
			q.inRow++
		case q.admit(&q.others):
			q.inRow = 0
		case !q.admit(&q.reboots):
			return
		}
	}
}

// admit gives the turn to the first call of a line whose device is free, and reports whether there was one.
func (q *Queue) admit(line *[]*Turn) bool {
	at := slices.IndexFunc(*line, func(t *Turn) bool { return !q.busy[t.device] })
	if at < 0 {
		return false
	}
	t := (*line)[at]
	*line = slices.Delete(*line, at, at+1)

	if q.busy == nil {
		q.busy = map[string]bool{}
	}
	q.busy[t.device] = true
	q.inside++
	t.counts = true
	close(t.admitted)
	return true
}
