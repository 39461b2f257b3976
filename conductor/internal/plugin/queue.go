// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/semaphore"
)

// capacity is divided among a program's parallel calls, whose number may change with each process.
const capacity = 1 << 20

// queue admits one call for each device, and a limited number in all, in the order of their arrival.
type queue struct {
	slots *semaphore.Weighted

	mu      sync.Mutex // guards devices and their users
	devices map[string]*device
}

type device struct {
	turn  *semaphore.Weighted
	users int
}

func newQueue() *queue {
	return &queue{slots: semaphore.NewWeighted(capacity), devices: map[string]*device{}}
}

// enter waits for the turn of a call, of which so many may run in parallel.
func (q *queue) enter(ctx context.Context, endpoint string, parallel *atomic.Int64) (leave func(), err error) {
	d := q.use(endpoint, 1)
	if err := d.turn.Acquire(ctx, 1); err != nil {
		q.use(endpoint, -1)
		return nil, err
	}
	leaveDevice := func() {
		d.turn.Release(1)
		q.use(endpoint, -1)
	}

	share := capacity / min(max(parallel.Load(), 1), maxParallel)
	if err := q.slots.Acquire(ctx, share); err != nil {
		leaveDevice()
		return nil, err
	}
	return func() {
		q.slots.Release(share)
		leaveDevice()
	}, nil
}

// use counts the users of a device, and forgets it with the last one.
func (q *queue) use(endpoint string, change int) *device {
	q.mu.Lock()
	defer q.mu.Unlock()
	d := q.devices[endpoint]
	if d == nil {
		d = &device{turn: semaphore.NewWeighted(1)}
		q.devices[endpoint] = d
	}
	d.users += change
	if d.users == 0 {
		delete(q.devices, endpoint)
	}
	return d
}
