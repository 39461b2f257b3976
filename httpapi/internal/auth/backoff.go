// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"net/netip"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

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
	from *simplelru.LRU[netip.Addr, failures]
}

type failures struct {
	count int
	last  time.Time
	until time.Time // end of the lockout
}

func newBackoff() *backoff {
	from, _ := simplelru.NewLRU[netip.Addr, failures](maxAddresses, nil) // the size is valid
	return &backoff{now: time.Now, from: from}
}

// wait returns the remaining lockout of an address, 0 = none.
func (b *backoff) wait(a netip.Addr) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	f, _ := b.from.Peek(limits.AddressKey(a)) // only a failure keeps an address from being evicted
	return max(0, f.until.Sub(b.now()))
}

// failed counts a wrong password.
func (b *backoff) failed(a netip.Addr) {
	b.mu.Lock()
	defer b.mu.Unlock()
	a, now := limits.AddressKey(a), b.now()
	f, _ := b.from.Peek(a)
	if now.Sub(f.last) > forgetAfter {
		f = failures{}
	}
	f.count++
	f.last = now
	if over := f.count - freeFailures; over > 0 {
		f.until = now.Add(min(longestPause, firstPause<<min(over-1, 10)))
	}
	b.from.Add(a, f)
}

// succeeded forgets an address.
func (b *backoff) succeeded(a netip.Addr) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.from.Remove(limits.AddressKey(a))
}
