// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"sync"
	"time"
)

// BMCs that fall silent together come back together: a rack, its switch, the power of a row. Each one backs off on its own, so that
// after a long outage most would be found late. So a few of a subnet's silent BMCs are polled in every turn, one after the other, and
// as soon as one answers all are polled at once; the driver's rates spread that.
const (
	herdLeast = 3 // minimum of silent BMCs in a subnet, across all conductors, to assume a common cause
	scouts    = 3 // how many of them a conductor polls per turn
)

// scouted returns the ticks until a silent BMC's next poll: own, or fewer if it scouts for its subnet. mu is held.
func (s *Sweep) scouted(e *entry, u *subnet, own uint64) uint64 {
	if u == nil || !u.frozen() && int(u.silent.Load())+s.silentAtPeers(u) < herdLeast {
		return own
	}
	if e.scouts <= s.now { // otherwise it is already scheduled: this runs when a reading begins and again when it fails
		e.scouts = max(u.scout+roundTicks/scouts, s.now+roundTicks)
		if e.scouts >= s.now+own {
			e.scouts = 0
			return own
		}
		u.scout = e.scouts
	}
	return min(e.scouts-s.now, own)
}

// silentIn is the network that keeps a silent BMC from answering, as far as is known: its subnet, or that of names.
func (e *entry) silentIn() *subnet {
	if x := e.hostName.Load(); x != nil && x.silent.Load() {
		return x.subnet.Load()
	}
	return e.subnet.Load()
}

// recalls are subnets whose silent BMCs are to be asked at once. Drivers' goroutines put them here, the wheel takes them up at its
// next tick.
type recalls struct {
	mu  sync.Mutex // guards all
	all map[*subnet]bool
}

// recall schedules polls of a subnet's silent BMCs and of those whose answers were dropped. up = the whole subnet is back; otherwise a
// single BMC has answered, which triggers at most one recall per half turn.
func (s *Sweep) recall(u *subnet, up bool) {
	s.recalls.mu.Lock()
	defer s.recalls.mu.Unlock()
	if s.recalls.all == nil {
		s.recalls.all = map[*subnet]bool{}
	}
	s.recalls.all[u] = s.recalls.all[u] || up
}

// recalled makes them due. One scan of all nodes serves all subnets. mu is held.
func (s *Sweep) recalled() {
	s.recalls.mu.Lock()
	nets := s.recalls.all
	s.recalls.all = nil
	s.recalls.mu.Unlock()
	for u, up := range nets {
		if !up && s.now < u.called+roundTicks/2 {
			delete(nets, u)
			continue
		}
		u.called, u.scout = s.now, s.now
	}
	if len(nets) == 0 {
		return
	}
	in := func(u *subnet) bool { _, ok := nets[u]; return u != nil && ok }
	for _, e := range s.all {
		x := e.hostName.Load()
		switch {
		case e.mode.Load() == modeSkip || !in(e.subnet.Load()) && (x == nil || !in(x.subnet.Load())):
			continue
		case !e.unheeded.Swap(false) && !e.silent.Load() && (x == nil || !x.silent.Load()):
			continue
		}
		if e.missed.Load() > quickReadings { // a BMC that is still silent is asked again soon, as others come back one by one
			e.missed.Store(quickReadings)
		}
		if e.busy.Load() { // the poll in flight may have been too early, so another follows
			e.hinted.Store(true)
		}
		s.unlink(e)
		e.due, e.extra, e.scouts = s.now+1, true, 0
		s.insert(e)
	}
}

// mute notes that a BMC is silent, by what the node's record says.
func (u *subnet) mute(e *stake) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.hears(e, false)
}

// forget removes a node whose BMC is no longer polled.
func (u *subnet) forget(e *stake) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if e.silent.Swap(false) {
		u.silent.Add(-1)
	}
}

// hears notes whether a BMC has answered. When a silent one does, the others are polled. mu is held.
func (u *subnet) hears(e *stake, yes bool) {
	switch {
	case e.silent.Load() != yes:
	case yes:
		e.silent.Store(false)
		if u.silent.Add(-1) > 0 {
			u.f.sweep.recall(u, false)
		}
	default:
		e.silent.Store(true)
		u.silent.Add(1)
	}
}

// steady reports whether the subnet has been unchanged long enough to assume that its silent BMCs failed individually. mu is held.
func (u *subnet) steady() bool {
	return time.Since(u.moved) > 2*u.f.live.Load().SyncInterval+u.f.cfg.SubnetSettle
}
