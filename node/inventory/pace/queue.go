// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package pace

import (
	"context"
	"slices"
	"sync"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

const (
	// Patience is how long a full limit is awaited while none of the queue's own nodes is under way.
	Patience = 2 * time.Minute

	roomPause = time.Second // between two tries at a full limit
)

// Queue holds the nodes of one command or job that have a place.
type Queue struct {
	pace  Pace
	first chan struct{} // holds 1: the token of the node that tries a full limit, while the others wait behind it

	mu       sync.Mutex // guards the fields below
	begun    int        // turns that count in inSubnet
	inSubnet map[string]int
	waiting  []*Turn   // for their subnets, the oldest first
	underWay int       // turns that are moving
	movedAt  time.Time // when the last of those stopped
}

// NewQueue returns an empty queue.
func NewQueue(p Pace) *Queue {
	return &Queue{pace: p, first: make(chan struct{}, 1), inSubnet: map[string]int{}}
}

// Turn is the way of one node through a queue.
type Turn struct {
	queue  *Queue
	subnet string
	since  time.Time
	free   func()        // nil = it has been called
	begun  chan struct{} // closed once it counts in its subnet; nil = it does not wait for that

	isFirst bool
	moving  bool // it is accepted, and will end without a person
}

// Turn returns the turn of a node that has got a place. free is called once, if the node gives its place up before its end.
func (q *Queue) Turn(subnet string, free func()) *Turn {
	t := &Turn{queue: q, subnet: subnet, since: time.Now(), free: free}
	if q.pace.PerSubnet > 0 || q.pace.Wide && subnet == Programs {
		t.begun = make(chan struct{})
		q.mu.Lock()
		defer q.mu.Unlock()
		if !q.admit(t) {
			q.waiting = append(q.waiting, t)
		}
	}
	return t
}

// admit lets a turn begin if its subnet or the whole queue has few under way. mu is held.
func (q *Queue) admit(t *Turn) bool {
	isFull := q.inSubnet[t.subnet] >= q.pace.PerSubnet && q.begun >= q.pace.Window
	if t.subnet == Programs {
		isFull = q.inSubnet[Programs] >= Usual
	}
	if isFull {
		return false
	}
	q.inSubnet[t.subnet]++
	q.begun++
	close(t.begun)
	return true
}

// Begin waits until the node may get its request. It returns false if ctx ends first.
func (t *Turn) Begin(ctx context.Context) bool {
	if t.begun != nil {
		select {
		case <-t.begun:
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}

// AwaitRoom follows a refusal by a limit on concurrent work. It returns true when the request should be sent again, and false if ctx
// ends or the other nodes make no progress.
func (t *Turn) AwaitRoom(ctx context.Context) bool {
	if t.isFirst {
		hopeless := time.Since(t.since) >= Patience && t.queue.stalled()
		return !hopeless && ctxtime.Sleep(ctx, roomPause)
	}
	select {
	case t.queue.first <- struct{}{}:
		t.isFirst = true
		return true
	case <-ctx.Done():
		return false
	}
}

func (q *Queue) stalled() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.underWay == 0 && time.Since(q.movedAt) >= Patience
}

// Accepted records that the node's operation has begun.
func (t *Turn) Accepted() {
	t.setMoving(true)
	t.leaveLine()
	if t.queue.pace.Release == AtAcceptance {
		t.freePlace()
	}
}

// Saw takes a version of the node from during its operation.
func (t *Turn) Saw(state node.State, maintenance bool, cleanStep map[string]any) {
	t.setMoving(!NeedsPerson(state, maintenance))
	if t.queue.pace.Release == AtErasure && erases(state, cleanStep) {
		t.freePlace()
	}
}

// End must be called once for each turn.
func (t *Turn) End() {
	t.setMoving(false)
	t.leaveLine()
	if t.begun == nil {
		return
	}

	q := t.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	if i := slices.Index(q.waiting, t); i >= 0 {
		q.waiting = slices.Delete(q.waiting, i, i+1)
		return
	}
	q.inSubnet[t.subnet]--
	q.begun--
	q.waiting = slices.DeleteFunc(q.waiting, q.admit)
}

func (t *Turn) setMoving(moving bool) {
	if t.moving == moving {
		return
	}
	t.moving = moving

	q := t.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	if moving {
		q.underWay++
	} else {
		q.underWay--
		q.movedAt = time.Now()
	}
}

func (t *Turn) leaveLine() {
	if t.isFirst {
		t.isFirst = false
		<-t.queue.first
	}
}

func (t *Turn) freePlace() {
	if free := t.free; free != nil {
		t.free = nil
		free()
	}
}
