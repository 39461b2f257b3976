// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"net/netip"
	"slices"
	"sync"
	"time"
)

// hintEvery is the time in which a BMC's traps trigger at most one reading.
const hintEvery = 5 * time.Second

// addressIndex finds the entries behind a BMC's address.
type addressIndex struct {
	mu sync.Mutex // guards by, and location.indexed
	by map[netip.Addr][]*entry
}

// Hint schedules readings of the nodes behind a BMC that has reported an event: at once, or hintEvery after the last hinted reading.
// It returns their number, and whether an earlier hint had already scheduled the same reading.
func (s *Sweep) Hint(from netip.Addr) (nodes int, joined bool) {
	s.addresses.mu.Lock()
	found := slices.Clone(s.addresses.by[from.Unmap()])
	s.addresses.mu.Unlock()
	for _, e := range found {
		joined = !e.hint() || joined
	}
	return len(found), joined
}

// hint schedules a reading. It returns false if another hint already has.
func (e *entry) hint() bool {
	e.seen.hints.Add(1)
	first := e.pace.hinted.CompareAndSwap(false, true)
	if first {
		e.reschedule()
	}
	return first
}

// hintTicks is hintEvery in ticks. mu is held.
func (s *Sweep) hintTicks() uint64 {
	return max(1, uint64((hintEvery+s.tick-1)/s.tick))
}

// indexAddress files the entry under its BMC's new address, or nowhere if that is zero.
func (e *entry) indexAddress(to netip.Addr) {
	if !e.s.cfg.Hints {
		return
	}
	x := &e.s.addresses
	x.mu.Lock()
	defer x.mu.Unlock()
	from := e.net.indexed
	if from == to {
		return
	}
	if x.by[from] = slices.DeleteFunc(x.by[from], func(other *entry) bool { return other == e }); len(x.by[from]) == 0 {
		delete(x.by, from)
	}
	if e.net.indexed = to; to.IsValid() {
		x.by[to] = append(x.by[to], e)
	}
}
