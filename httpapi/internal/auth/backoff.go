// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"net/netip"
	"sync"
	"time"

	"ferrite/httpapi/internal/limits"
)

// Password guessing is throttled per address. After freeFailures wrong passwords, each failure doubles the lockout, during which uncached
// sign-ins from that address are refused without running bcrypt.
const (
	freeFailures = 5
	firstPause   = time.Second
	longestPause = time.Minute
	forgetAfter  = 10 * time.Minute
	maxAddresses = 4096 // bounds memory: the address with the oldest failure is evicted first
)

type backoff struct {
	now func() time.Time

	mu   sync.Mutex // guards the fields below
	from map[netip.Addr]*failures
}

type failures struct {
	count int
	last  time.Time
	until time.Time // end of the lockout
}

func newBackoff() *backoff {
	return &backoff{now: time.Now, from: map[netip.Addr]*failures{}}
}

// wait returns the remaining lockout of an address, 0 = none.
func (b *backoff) wait(a netip.Addr) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	f := b.from[limits.AddressKey(a)]
	if f == nil {
		return 0
	}
	return max(0, f.until.Sub(b.now()))
}

// failed counts a wrong password.
func (b *backoff) failed(a netip.Addr) {
	b.mu.Lock()
	defer b.mu.Unlock()
	a, now := limits.AddressKey(a), b.now()
	f := b.from[a]
	if f == nil || now.Sub(f.last) > forgetAfter {
		if f == nil && len(b.from) >= maxAddresses {
			b.forgetOldestLocked()
		}
		f = &failures{}
		b.from[a] = f
	}
	f.count++
	f.last = now
	if over := f.count - freeFailures; over > 0 {
		f.until = now.Add(min(longestPause, firstPause<<min(over-1, 10)))
	}
}

// succeeded forgets an address.
func (b *backoff) succeeded(a netip.Addr) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.from, limits.AddressKey(a))
}

func (b *backoff) forgetOldestLocked() {
	var oldest netip.Addr
	var at time.Time
	for a, f := range b.from {
		if at.IsZero() || f.last.Before(at) {
			oldest, at = a, f.last
		}
	}
	delete(b.from, oldest)
}
