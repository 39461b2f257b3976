// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"sync"

	"ferrite/internal/host/openfiles"
)

// An estimate of the heap that a kept connection takes. crypto/tls keeps the parsed certificates, and never shrinks its buffers.
const (
	connBytes         = 6 << 10
	certificateFactor = 6        // times the size of the encoded certificates
	maxRecord         = 17 << 10 // the buffer grows to twice the largest record

	maxPoolBytes = 512 << 20
)

// room counts the places of kept connections. Unless the site has set their number, it borrows the descriptors that the rest of the
// process leaves unused.
type room struct {
	own   int        // places that are always there
	spare func() int // see openfiles.Spare; nil = nothing is borrowed

	mu       sync.Mutex // guards below
	borrowed int        // further places
	counted  bool       // borrowed is up to date
	taken    int
	bytes    int
}

func newRoom(cfg Config) *room {
	r := &room{own: min(cfg.KeptConnections, openfiles.Limit()/4)} // the API may take half, and the log needs its own
	if cfg.poolFollowsFleet() {
		r.spare = openfiles.Spare
	}
	return r
}

// take gives a connection a place, or accounts for its growth in the one that it has. Beyond the bound the newcomer gets none: the
// sweep visits BMCs in a cycle, so evicting the least recently used connection would always evict the one that is needed next.
func (r *room) take(k *conn) bool {
	size := k.size()
	if size == k.charged {
		return true
	}
	r.leave(k)

	r.mu.Lock()
	defer r.mu.Unlock()
	if r.taken >= r.own && !r.mayBorrow(size) {
		return false
	}
	r.taken++
	r.bytes += size
	k.charged = size
	return true
}

// mayBorrow reports whether there are a descriptor and memory for one more connection. mu is held.
func (r *room) mayBorrow(size int) bool {
	r.count()
	return r.taken < r.own+r.borrowed && r.bytes+size <= maxPoolBytes
}

// count finds out how many places can be borrowed. mu is held.
func (r *room) count() {
	if r.spare != nil && !r.counted {
		r.borrowed = max(0, r.taken+r.spare()-r.own)
		r.counted = true
	}
}

// leave frees the connection's place, if it has one.
func (r *room) leave(k *conn) {
	if k.charged == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.taken--
	r.bytes -= k.charged
	k.charged = 0
}

// excess returns how many of the borrowed descriptors the process needs back.
func (r *room) excess() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.counted = false
	if r.taken > r.own {
		r.count()
	}
	return max(0, r.taken-r.own-r.borrowed)
}

func (r *room) kept() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.taken
}

func (k *conn) size() int {
	return connBytes + certificateFactor*k.certificates + 2*min(k.largest, maxRecord)
}

// giveBack closes idle connections whose descriptors the process needs.
func (e *Engine) giveBack() {
	excess := e.room.excess()
	if excess == 0 {
		return
	}

	wanted := e.room.kept() - excess
	for _, c := range e.all() {
		if e.room.kept() <= wanted {
			return
		}
		c.closeIdle(0, 0)
	}
}
