// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"context"

	"ferrite/internal/sched/queuetime"
)

// pause is one wait of a caller.
type pause struct {
	clock  *queuetime.Clock
	resume func() // valid unless the controller is silent
}

// Pause stops the caller's clock until end is called, except while the controller is silent: a wait for a dead
// controller is not the queue's fault.
func (q *Queue) Pause(ctx context.Context) (end func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	p := &pause{clock: queuetime.Of(ctx)}
	if !q.silent {
		p.resume = p.clock.Stop()
	}
	entry := q.pauses.PushBack(p)

	return func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.pauses.Remove(entry)
		if !q.silent {
			p.resume()
		}
	}
}

// SetSilent notes whether the latest request has ended without an answer.
func (q *Queue) SetSilent(silent bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if silent == q.silent {
		return
	}

	q.silent = silent
	for entry := q.pauses.Front(); entry != nil; entry = entry.Next() {
		if p := entry.Value.(*pause); silent {
			p.resume()
		} else {
			p.resume = p.clock.Stop()
		}
	}
}
