// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/inventory"
	"ferrite/node"
	"ferrite/persistence"
)

// pollInterval is how often a worker reads its node, for an end that the observer has missed.
const pollInterval = 250 * time.Millisecond

// observer follows the log to catch each node at the revision that ends the job's operation. Polling alone could be
// too late: a request that was waiting for the node's lock clears last_error at once.
type observer struct {
	store persistence.Store
	job   *inventory.Job
	seen  atomic.Uint64 // revision up to which the log has been followed

	mu               sync.Mutex // guards the maps and waiter.accepted
	byTicket, byNode map[string]*waiter
}

type waiter struct {
	accepted bool            // the request is committed and its end has not been seen
	end      chan *node.Node // holds 1
}

func newObserver(store persistence.Store, job *inventory.Job) *observer {
	o := &observer{store: store, job: job, byTicket: map[string]*waiter{}, byNode: map[string]*waiter{}}
	o.seen.Store(uint64(store.Applied()))
	return o
}

// register must be called before the request is sent.
func (o *observer) register(ticket, nodeUUID string) (unregister func()) {
	w := &waiter{end: make(chan *node.Node, 1)}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.byTicket[ticket], o.byNode[nodeUUID] = w, w
	return func() {
		o.mu.Lock()
		defer o.mu.Unlock()
		delete(o.byTicket, ticket)
		delete(o.byNode, nodeUUID)
	}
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
		o.seen.Store(uint64(o.store.Applied()))
	}
}

func (o *observer) apply(changes []persistence.Change) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, c := range changes {
		switch v := c.Value.(type) {
		case *inventory.JobItem:
			if w := o.byTicket[c.Key.ID]; w != nil && v.State == inventory.ItemAccepted { // once for each ticket
				w.accepted = true
			}
		case *node.Node:
			if w := o.byNode[v.UUID]; w != nil && w.accepted && !inProgress(o.job, v) {
				w.accepted = false
				w.end <- v
			}
		}
	}
	o.seen.Store(uint64(changes[len(changes)-1].Rev))
}

// await returns a node after its operation; nil = it was deleted. If ctx ends or the job is being canceled, it returns
// the node as it is. The local replica must already hold the accepted request.
func (o *observer) await(ctx context.Context, nodeUUID string) (n *node.Node, done bool) {
	o.mu.Lock()
	end := o.byNode[nodeUUID].end
	o.mu.Unlock()
	for {
		n, _ = o.store.Node(nodeUUID)
		done = n == nil || !inProgress(o.job, n)
		followed := n == nil || uint64(n.Rev) <= o.seen.Load()
		if len(end) > 0 {
			return <-end, true
		}
		if done && followed || ctx.Err() != nil || o.job.State == inventory.JobCanceling {
			return n, done
		}
		select {
		case n := <-end:
			return n, true
		case <-ctx.Done():
		case <-time.After(pollInterval):
		}
	}
}
