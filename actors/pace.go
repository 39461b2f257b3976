// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"time"

	"ferrite/node"
)

// A settled node is read once a turn. One whose power just changed, or whose BMC just failed, is read sooner: after an eighth, a
// quarter and a half of a turn. A BMC that keeps failing is polled less and less often.
const (
	quickReadings = 3
	steadyMisses  = 5 // failures in a row before the pauses double
	backOffMax    = 15 * time.Minute
	hintEvery     = 5 * time.Second // a BMC's traps trigger at most one reading in this time
)

// special returns the ticks until an entry's out-of-turn reading, 0 = it is settled. An extra reading comes between two turns; if it
// fails, no retry of the power sync is used up.
func (s *Sweep) special(e *entry) (ticks uint64, extra bool) {
	missed, mode := e.missed.Load(), e.mode.Load()
	switch {
	case mode == modeRecover && s.f.live.Load().RecoveryEvery > 0:
		return s.scouted(e, e.silentIn(), s.pause()), false
	case mode != modeSync:
		return 0, false
	case missed > steadyMisses:
		net, most := e.silentIn(), max(uint64(backOffMax/s.tick), roundTicks) //nolint:gosec // positive
		if net != nil && net.down.Load() {
			if !net.frozen() {
				return 0, false // it is treated like others: its turns use up its retries
			}
			return s.scouted(e, net, most), false
		}
		return s.scouted(e, net, s.shaken(min(roundTicks<<min(missed-steadyMisses, 10), most))), false
	case missed > quickReadings || e.rests.Load():
		return 0, false
	case missed > 0:
		return s.shaken(roundTicks >> (quickReadings + 1 - missed)), missed < quickReadings
	}
	if left := e.eager.Load(); left > 0 {
		e.eager.Store(left - 1)
		return s.shaken(roundTicks >> left), false
	}
	return 0, false
}

// pause is patience in ticks.
func (s *Sweep) pause() uint64 {
	return max(1, min(uint64(patience(s.f.live.Load().RecoveryEvery)/s.tick), 1<<40)) //nolint:gosec // positive
}

// shaken adds jitter of +-1/8 to a pause.
func (*Sweep) shaken(ticks uint64) uint64 {
	return max(1, ticks-ticks/8+rand.Uint64N(ticks/4+1)) //nolint:gosec // spreads load, no secret
}

// again returns the tick of an entry's next turn.
func (s *Sweep) again(e *entry) uint64 {
	ticks, extra := s.special(e)
	if e.extra = extra; ticks > 0 {
		return s.now + ticks
	}
	at := stray(int(e.due) - int(e.base)) //nolint:gosec // ticks of a process's life
	if e.base <= s.now+jitterTick {       // else what was due was an extra reading, and this turn is still to come
		e.base += roundTicks
	}
	for e.base <= s.now { // turns missed while suspended are not made up for
		e.base += roundTicks
	}
	return uint64(max(int(e.base)+at, int(s.now)+1)) //nolint:gosec // likewise
}

// stray returns an entry's next offset from its phase, in ticks, given the current one: a random walk of small steps within
// +-jitterTick. Independent random offsets could spread only as far as the gap between readings may vary, or would need more readings.
// An entry that was read out of turn restarts at its phase.
func stray(at int) int {
	if at < -jitterTick || at > jitterTick {
		at = 0
	}
	at += rand.IntN(2*strayTick+1) - strayTick //nolint:gosec // spreads load, no secret
	switch {                                   // reflected at the ends, where it would stick otherwise
	case at > jitterTick:
		return 2*jitterTick - at
	case at < -jitterTick:
		return -2*jitterTick - at
	}
	return at
}

// hurried are entries whose next reading must be rescheduled. Drivers' goroutines put them here; the wheel takes them up at its next
// tick.
type hurried struct {
	mu  sync.Mutex // guards all
	all []*entry
}

// soon queues an entry for rescheduling.
func (s *Sweep) soon(e *entry) {
	if !e.hurried.CompareAndSwap(false, true) {
		return
	}
	s.hurried.mu.Lock()
	s.hurried.all = append(s.hurried.all, e)
	s.hurried.mu.Unlock()
}

// rethink reschedules the queued entries. mu is held.
func (s *Sweep) rethink() {
	s.hurried.mu.Lock()
	all := s.hurried.all
	s.hurried.all = nil
	s.hurried.mu.Unlock()
	for _, e := range all {
		e.hurried.Store(false)
		if s.all[e.uuid] != e {
			continue
		}
		s.unlink(e)
		ticks, extra := s.special(e)
		if e.extra = extra; ticks > 0 {
			e.due = s.now + ticks
		} else {
			s.place(e)
		}
		// Hinted readings are rate-limited. A hinted reading also waits for one in flight, which may have begun before the event.
		if at := max(s.now+1, e.hintFrom); e.hinted.Load() && !e.busy.Load() && at < e.due {
			e.due, e.extra = at, true
		}
		s.insert(e)
	}
}

// changed notes what a commit did to an entry: before is what it recorded. The first record of all is no change.
func (s *Sweep) changed(e *entry, known bool, before uint64, missed uint32) {
	old, now := before&^cleanBit, e.record.Load()&^cleanBit
	switch {
	case known && old != now:
		if now == code(node.PowerOn) || now == code(node.PowerOff) { // it was read before it was written
			e.seen.Store(time.Now().UnixNano())
		}
		e.eager.Store(quickReadings)
		s.soon(e)
	case missed != 0 && e.missed.Load() == 0:
		s.soon(e) // its turn may be far away
	}
}

// ConfirmedAt is when a node's power state was last confirmed by its BMC; zero = not since this conductor became its owner, or it is
// not the owner.
func (s *Sweep) ConfirmedAt(uuid string) time.Time {
	s.mu.Lock()
	e := s.all[uuid]
	s.mu.Unlock()
	if e == nil {
		return time.Time{}
	}
	if at := e.seen.Load(); at != 0 {
		return time.Unix(0, at)
	}
	return time.Time{}
}

// Hint schedules readings of the nodes behind a BMC that has reported an event: at once, or hintEvery after the last hinted reading.
// It returns their number, and whether an earlier hint had already scheduled the same reading.
func (s *Sweep) Hint(from netip.Addr) (nodes int, joined bool) {
	found := s.behind.find(from.Unmap())
	for _, e := range found {
		if !s.hint(e) {
			joined = true
		}
	}
	return len(found), joined
}

// hintNode is Hint for one node, forwarded by another conductor.
func (s *Sweep) hintNode(uuid string) {
	s.mu.Lock()
	e := s.all[uuid]
	s.mu.Unlock()
	if e != nil {
		s.hint(e)
	}
}

// hint schedules a reading of an entry; false = another hint already has.
func (s *Sweep) hint(e *entry) bool {
	if !e.hinted.CompareAndSwap(false, true) {
		return false
	}
	s.soon(e)
	return true
}

// followed notes that a hinted reading has begun. mu is held.
func (s *Sweep) followed(e *entry) { e.hintFrom = s.now + s.hintTicks() }

// hintTicks is hintEvery in ticks.
func (s *Sweep) hintTicks() uint64 {
	return max(1, uint64((hintEvery+s.tick-1)/s.tick)) //nolint:gosec // positive
}

// behind indexes the entries by BMC address, for Hint.
type behind struct {
	mu sync.Mutex // guards by, and entry.at
	by map[netip.Addr][]*entry
}

func (b *behind) find(at netip.Addr) []*entry {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.by[at])
}

// moved updates that index with an entry's new BMC address, zero = none.
func (s *Sweep) moved(e *entry, to netip.Addr) {
	if !s.f.cfg.Hints {
		return
	}
	b := &s.behind
	b.mu.Lock()
	defer b.mu.Unlock()
	if e.at == to {
		return
	}
	if rest := slices.DeleteFunc(slices.Clone(b.by[e.at]), func(x *entry) bool { return x == e }); len(rest) > 0 {
		b.by[e.at] = rest
	} else {
		delete(b.by, e.at)
	}
	if e.at = to; to.IsValid() {
		if b.by == nil {
			b.by = map[netip.Addr][]*entry{}
		}
		b.by[to] = append(b.by[to], e)
	}
}
