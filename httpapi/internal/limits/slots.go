// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import (
	"net/http"
	"time"

	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// slots are the work slots, one per request that parses a body or reads the store. Bulk requests may use three quarters of them, so that
// fleet-wide lists leave room for quick requests.
type slots struct{ all, bulk chan struct{} }

// Slot is a work slot that a request holds. The zero Slot is none.
type Slot struct {
	pool *slots
	bulk bool
}

// Enter waits for a work slot, at most for wait. The slots bound the memory used for parsing and for reading the store. A request
// releases its slot before it waits for a node's owner.
func (g *Gate) Enter(rank node.Rank, wait time.Duration) (Slot, error) {
	p, bulk := g.slots.Load(), rank == node.RankBulk
	queued := g.queued.Add(1)
	defer g.queued.Add(-1)
	var late <-chan time.Time
	take := func(c chan struct{}) bool {
		select {
		case c <- struct{}{}:
			return true
		default:
		}
		if late == nil {
			late = time.After(wait)
		}
		select {
		case c <- struct{}{}:
			return true
		case <-late:
			return false
		}
	}
	if !bulk || take(p.bulk) {
		if take(p.all) {
			return Slot{p, bulk}, nil
		}
		if bulk {
			<-p.bulk
		}
	}
	return Slot{}, &wire.Refusal{
		Status: http.StatusServiceUnavailable, Text: "The conductor has more requests than it can answer. Try again later.",
		Reason: ReasonBusy, Ahead: cap(p.all) + int(queued) - 1, // the running requests, and those that were queued when it arrived
	}
}

// Leave releases the slot. It is idempotent.
func (s *Slot) Leave() {
	if s.pool == nil {
		return
	}
	<-s.pool.all
	if s.bulk {
		<-s.pool.bulk
	}
	s.pool = nil
}

// baseRetryAfter is the base Retry-After of a 503 in seconds, by rank: commands to a machine retry first, fleet-wide reads last.
var baseRetryAfter = [...]int{node.RankCommand: 1, node.RankRecord: 2, node.RankBulk: 5}

const (
	donePerSecond = 1024 // queued requests: a low estimate, so that clients that honor Retry-After find the queue drained
	maxRetryAfter = 60   // seconds
)

// RetryAfter returns the Retry-After in seconds. It is deterministic: the same rank and queue length give the same value.
func RetryAfter(rank node.Rank, ahead int) int {
	return min(maxRetryAfter, baseRetryAfter[rank]*(1+ahead/donePerSecond))
}
