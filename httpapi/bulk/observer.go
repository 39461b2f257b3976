// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// pollInterval is how often the observer looks for timeouts, and reads the nodes whose ends it may have missed.
const pollInterval = 250 * time.Millisecond

// observer follows the log to catch each node at the revision that ends the job's operation. Polling alone could be
// too late: a request that was waiting for the node's lock clears last_error at once.
//
// An awaited node has no goroutine, because all nodes of a job may be under way.
type observer struct {
	store persistence.Store
	job   *inventory.Job
	seen  atomic.Uint64 // revision up to which the log has been followed

	mu               sync.Mutex // guards the maps and their waiters, and is held during their calls
	byTicket, byNode map[string]*waiter
}

// waiter is one node, from before its request until its end.
type waiter struct {
	ticket, node string

	inStep bool       // the log has been followed without a gap from the acceptance of its request on
	end    *node.Node // the version that has ended the operation, if that came before await

	awaited // zero until await
}

// awaited says what to do with a node whose request was accepted.
type awaited struct {
	deadline time.Time                     // zero = none
	saw      func(*node.Node)              // gets versions from during the operation
	ended    func(n *node.Node, done bool) // n is nil if the node was deleted; done is false if the job stopped waiting

	outlastsJob bool // a cancellation does not end the wait
}

func newObserver(store persistence.Store, job *inventory.Job) *observer {
	o := &observer{store: store, job: job, byTicket: map[string]*waiter{}, byNode: map[string]*waiter{}}
	o.seen.Store(uint64(store.Applied()))
	return o
}

// register must be called before the request is sent. Either await or forget must follow.
func (o *observer) register(ticket, nodeUUID string) *waiter {
	w := &waiter{ticket: ticket, node: nodeUUID}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.byTicket[ticket], o.byNode[nodeUUID] = w, w
	return w
}

func (o *observer) forget(w *waiter) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.drop(w)
}

// drop is forget with mu held.
func (o *observer) drop(w *waiter) {
	delete(o.byTicket, w.ticket)
	delete(o.byNode, w.node)
}

// await has a.ended called once: after the node's operation, at the deadline, or at once if the job is being canceled. The local
// replica must already hold the accepted request.
func (o *observer) await(w *waiter, a awaited) {
	o.mu.Lock()
	defer o.mu.Unlock()
	w.awaited = a
	if w.end != nil {
		o.finish(w, w.end, true)
		return
	}
	o.read(w)
}

func (o *observer) finish(w *waiter, n *node.Node, done bool) {
	o.drop(w)
	w.ended(n, done)
}

// watch follows the log until ctx ends or the store closes.
func (o *observer) watch(ctx context.Context) {
	for {
		w := o.store.Watch(ctx, node.Rev(o.seen.Load()))
		changes, err := w.Next()
		for ; err == nil; changes, err = w.Next() {
			o.apply(changes)
		}
		w.Close()
		if !errors.Is(err, persistence.ErrCompacted) {
			return
		}
		o.skipAhead()
	}
}

// skipAhead gives up the part of the log that is gone.
func (o *observer) skipAhead() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.seen.Store(uint64(o.store.Applied()))
	for _, w := range o.byNode {
		w.inStep = false
	}
}

func (o *observer) apply(changes []persistence.Change) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, c := range changes {
		switch c.Key.Kind {
		case persistence.KindJobItem:
			item, _ := c.Value.(*inventory.JobItem)
			if w := o.byTicket[c.Key.ID]; w != nil && item != nil && item.State == inventory.ItemAccepted { // once for each ticket
				w.inStep = true
			}
		case persistence.KindNode:
			n, _ := c.Value.(*node.Node)
			if w := o.byNode[c.Key.ID]; w != nil && w.inStep && w.end == nil {
				o.changed(w, n)
			}
		default:
		}
	}
	o.seen.Store(uint64(changes[len(changes)-1].Rev))
}

// changed takes the next version of a node; nil = it was deleted.
func (o *observer) changed(w *waiter, n *node.Node) {
	done := n == nil || !inProgress(o.job, n)
	switch isAwaited := w.ended != nil; {
	case done && isAwaited:
		o.finish(w, n, true)
	case done:
		w.end = n
	case isAwaited:
		w.saw(n)
	}
}

// poll reads the nodes that the log does not tell of, until ctx ends.
func (o *observer) poll(ctx context.Context) {
	for ctxtime.Sleep(ctx, pollInterval) {
		o.readDue()
	}
}

func (o *observer) readDue() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, w := range o.byNode {
		if w.ended != nil && (!w.inStep || w.isOverdue()) {
			o.read(w)
		}
	}
}

func (w *waiter) isOverdue() bool { return !w.deadline.IsZero() && !time.Now().Before(w.deadline) }

// read judges an awaited node by its present version. mu is held.
func (o *observer) read(w *waiter) {
	n, _ := o.store.Node(w.node)
	done := n == nil || !inProgress(o.job, n)
	followed := n == nil || uint64(n.Rev) <= o.seen.Load()
	stopsWaiting := w.isOverdue() || o.job.State == inventory.JobCanceling && !w.outlastsJob
	switch {
	case done && followed, stopsWaiting:
		o.finish(w, n, done)
	case !done:
		w.inStep = w.inStep || followed
		w.saw(n)
	}
}
