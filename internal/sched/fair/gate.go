// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fair

import (
	"context"
	"sync"
)

// Gate lets a bounded number of goroutines in, in the order of a Queue.
type Gate struct {
	mu    sync.Mutex // guards queue
	queue Queue[*waiter]
}

type waiter struct {
	admitted chan struct{} // is closed when its turn has come
	gaveUp   <-chan struct{}
	entered  bool // it has got a place
}

func (w *waiter) hasGivenUp() bool {
	select {
	case <-w.gaveUp:
		return true
	default:
		return false
	}
}

// NewGate returns a Gate with that Queue.Limit.
func NewGate(limit int) *Gate {
	return &Gate{queue: Queue[*waiter]{Limit: limit, Abandoned: (*waiter).hasGivenUp}}
}

// Enter waits for a place, which Leave frees. It returns false if ctx has ended first.
func (g *Gate) Enter(ctx context.Context, l Line) bool {
	w := &waiter{admitted: make(chan struct{}), gaveUp: ctx.Done()}
	g.mu.Lock()
	g.queue.Push(l, w)
	g.admit()
	g.mu.Unlock()
	select {
	case <-w.admitted:
		return true
	case <-w.gaveUp:
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return w.entered // its turn may have come in the same moment
}

// Leave frees a place.
func (g *Gate) Leave(l Line) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.queue.Done(l)
	g.admit()
}

func (g *Gate) admit() {
	for w, ok := g.queue.Pop(); ok; w, ok = g.queue.Pop() {
		w.entered = true
		close(w.admitted)
	}
}

// Full reports whether the limit is reached.
func (g *Gate) Full() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.queue.Full()
}

// Len returns how many goroutines wait.
func (g *Gate) Len() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.queue.Len()
}
