// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"
	"time"

	"ferrite/node"
)

// places are the work slots, one per request that parses a body or reads the store. Bulk requests may use three quarters of them, so that
// fleet-wide lists leave room for quick requests.
type places struct{ all, bulk chan struct{} }

func newPlaces(n int) *places {
	return &places{all: make(chan struct{}, n), bulk: make(chan struct{}, n-n/4)}
}

// enter waits for a work slot. The slots bound the memory used for parsing and for reading the store. A request releases its slot before it
// waits for a node's owner.
func (r *request) enter() error {
	p := r.s.working.Load()
	var late *time.Timer
	take := func(c chan struct{}) bool {
		select {
		case c <- struct{}{}:
			return true
		default:
		}
		if late == nil {
			late = time.NewTimer(r.s.cfg.ReadWait)
		}
		select {
		case c <- struct{}{}:
			return true
		case <-late.C:
			return false
		}
	}
	queue := r.s.queue.Add(1)
	defer func() {
		r.s.queue.Add(-1)
		if late != nil {
			late.Stop()
		}
	}()
	bulk := r.rank() == node.RankBulk
	if bulk && !take(p.bulk) {
		return tooBusy(p, queue)
	}
	if !take(p.all) {
		if bulk {
			<-p.bulk
		}
		return tooBusy(p, queue)
	}
	r.working, r.bulk = p, bulk
	return nil
}

// tooBusy refuses a request, counting the running requests and those queued on its arrival as ahead of it.
func tooBusy(p *places, queue int64) error {
	return &plainError{
		status: http.StatusServiceUnavailable, text: "The conductor has more requests than it can answer. Try again later.",
		reason: refusedBusy, ahead: cap(p.all) + int(queue) - 1,
	}
}

// leave releases the work slot. It is idempotent.
func (r *request) leave() {
	if r.working == nil {
		return
	}
	<-r.working.all
	if r.bulk {
		<-r.working.bulk
	}
	r.working = nil
}
