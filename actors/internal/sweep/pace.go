// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"
)

// A settled node is read once a turn. One whose power just changed, or whose BMC just failed, is read sooner: after an eighth, a
// quarter and a half of a turn. A BMC that keeps failing is polled less and less often.
const (
	quickReadings = 3
	steadyMisses  = 5 // consecutive failures before the pauses double
	maxBackoff    = 15 * time.Minute
)

// BMCs that fall silent together come back together: a rack, its switch, the power of a row. Each one backs off on its own, so that
// after a long outage most would be found late. So a few of a subnet's silent BMCs are probed in every turn, one after the other, and
// as soon as one answers all are polled at once; the driver's rates spread that.
const (
	minSilent     = 3 // silent BMCs in a subnet, across all conductors, from which on a common cause is assumed
	probesPerTurn = 3 // for each conductor
)

// pace holds the reasons to read a node out of turn. Any goroutine sets them and calls reschedule; the wheel turns them into a time.
type pace struct {
	missed  atomic.Uint32 // consecutive failures
	quick   atomic.Uint32 // quick readings that are left after a change
	differs atomic.Bool   // the last answer was not the recorded state; in a power failure: the last reading has shown "off"
	resting atomic.Bool   // the last reading was skipped because of the BMC's backoff, so the next is a regular one
	hinted  atomic.Bool   // the BMC has reported an event, and no reading has begun since
	pending atomic.Bool   // the entry is in Sweep.pending
}

// pending holds the entries that the wheel reschedules at its next tick.
type pending struct {
	mu  sync.Mutex // guards all
	all []*entry
}

func (p *pending) any() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.all) > 0
}

// reschedule asks the wheel to find a new time for the entry's next reading.
func (e *entry) reschedule() {
	if p := &e.s.pending; e.pace.pending.CompareAndSwap(false, true) {
		p.mu.Lock()
		p.all = append(p.all, e)
		p.mu.Unlock()
		e.s.nets.alarm.ring()
	}
}

// readSooner begins the quick readings after a change.
func (e *entry) readSooner() {
	e.pace.quick.Store(quickReadings)
	e.reschedule()
}

// paceAfterAnswer ends the backoff, because any answer shows that the BMC is reachable. It writes nothing for a settled node (P1).
func (e *entry) paceAfterAnswer() {
	if e.pace.resting.Load() {
		e.pace.resting.Store(false)
	}
	if e.pace.missed.Load() != 0 {
		e.pace.missed.Store(0)
		e.reschedule() // its turn may be far away
	}
}

// paceAfterFailure advances the backoff, unless the driver skipped the reading.
func (e *entry) paceAfterFailure(mode uint32, skipped bool) {
	if skipped {
		if mode == modeSync && e.pace.resting.CompareAndSwap(false, true) {
			e.reschedule()
		}
		return
	}
	e.pace.resting.Store(false)
	e.keepTurns()
	e.pace.missed.Add(1)
	e.pace.quick.Store(0)
	if mode == modeRecover { // the pause began with this reading
		e.pace.differs.Store(false)
		return
	}
	e.reschedule()
}

// keepTurns stops the backoff of a node that fails only here, or whose machine waits for a start. Its failures count
// late, and would otherwise be too rare by then to use up its retries, or to notice its BMC's return.
func (e *entry) keepTurns() {
	countsLate := e.failsOnlyHere() || e.want.power.Load()&owedBit != 0
	if countsLate && e.pace.missed.Load() >= steadyMisses {
		e.pace.missed.Store(steadyMisses - 1)
	}
}

// reschedulePending finds new times for the pending entries. mu is held.
func (s *Sweep) reschedulePending() {
	s.pending.mu.Lock()
	all := s.pending.all
	s.pending.all = nil
	s.pending.mu.Unlock()
	for _, e := range all {
		if e.pace.pending.Store(false); s.all[e.uuid] != e {
			continue
		}
		ticks, extra := s.outOfTurn(e)
		due := s.now + ticks
		if ticks == 0 {
			due = s.nextPhase(e)
		}
		// Hinted readings are rate-limited. A hinted reading also waits for one in flight, which may have begun before the event.
		takesHint := e.pace.hinted.Load() && !e.reading.busy.Load() && !e.awaitsSecondOff() // a restarted BMC sends events
		if at := max(s.now+1, e.sched.hintFrom); takesHint && at < due {
			due, extra = at, true
		}
		e.sched.extra = extra
		s.move(e, due)
	}
}

// nextDue returns the tick of the reading after the one that is due now. mu is held.
func (s *Sweep) nextDue(e *entry) uint64 {
	at := &e.sched
	ticks, extra := s.outOfTurn(e)
	if at.extra = extra; ticks > 0 {
		return s.now + ticks
	}
	offset := drift(int(at.due) - int(at.base))
	if at.base <= s.now+jitterTicks { // otherwise an extra reading was due, and this turn is still to come
		at.base += roundTicks
	}
	for at.base <= s.now { // turns that a suspended process missed are not made up for
		at.base += roundTicks
	}
	return uint64(max(int(at.base)+offset, int(s.now)+1))
}

// outOfTurn returns the ticks until an entry's next reading, or 0 if it is settled. An extra reading comes between two turns; if it
// fails, no retry of the power sync is used up. mu is held.
func (s *Sweep) outOfTurn(e *entry) (ticks uint64, extra bool) {
	missed, mode := e.pace.missed.Load(), e.mode()
	switch {
	case e.awaitsSecondOff():
		return secondOffTicks, false
	case mode == modeRecover && s.settings.Load().Recovery > 0:
		return s.untilProbe(e, e.net.silentIn(), s.recoveryTicks(e)), false
	case mode != modeSync:
		return 0, false
	case missed > steadyMisses:
		u, most := e.net.silentIn(), max(uint64(maxBackoff/s.tick), roundTicks)
		if u == nil || !u.down.Load() {
			return s.untilProbe(e, u, jittered(min(roundTicks<<min(missed-steadyMisses, 10), most))), false
		}
		if !u.frozen() {
			return 0, false // the freeze has expired, so its turns use up its retries
		}
		return s.untilProbe(e, u, most), false
	case missed > quickReadings || e.pace.resting.Load():
		return 0, false
	case missed > 0:
		return jittered(roundTicks >> (quickReadings + 1 - missed)), missed < quickReadings
	}
	if left := e.pace.quick.Load(); left > 0 {
		e.pace.quick.Store(left - 1)
		return jittered(roundTicks >> left), false
	}
	return 0, false
}

// jittered changes a pause by up to an eighth.
func jittered(ticks uint64) uint64 {
	return max(1, ticks-ticks/8+rand.Uint64N(ticks/4+1)) // spreads load
}

// drift returns an entry's next offset from its phase, given the current one: a random walk of small steps within jitterTicks.
// Independent random offsets could spread only as far as the gap between readings may vary, or would need more readings.
// An entry that was read out of turn restarts at its phase.
func drift(offset int) int {
	if offset < -jitterTicks || offset > jitterTicks {
		offset = 0
	}
	offset += rand.IntN(2*driftTicks+1) - driftTicks              // spreads load
	return 2*min(max(offset, -jitterTicks), jitterTicks) - offset // the walk is reflected at the ends, where it would stick otherwise
}

// untilProbe returns the ticks until a silent BMC's next poll: its own pause, or fewer if it probes for its subnet. mu is held.
func (s *Sweep) untilProbe(e *entry, u *subnet, own uint64) uint64 {
	if u == nil || !u.frozen() && int(u.silent.Load())+s.nets.silentAtPeers(u) < minSilent {
		return own
	}
	at := &e.sched
	if at.probeAt <= s.now { // otherwise it is already scheduled: this runs when a reading begins and again when it fails
		if at.probeAt = max(u.lastProbe+roundTicks/probesPerTurn, s.now+roundTicks); at.probeAt >= s.now+own {
			at.probeAt = 0
			return own
		}
		u.lastProbe = at.probeAt
	}
	return min(at.probeAt-s.now, own)
}

// repollSubnets schedules the silent BMCs of the subnets that show life for the next tick.
// A single answer triggers that at most once in half a turn. One scan of all nodes serves all subnets. mu is held.
func (s *Sweep) repollSubnets() {
	due := s.nets.revived.take()
	for u, wholly := range due {
		if !wholly && s.now < u.lastRepoll+roundTicks/2 {
			delete(due, u)
			continue
		}
		due[u], u.lastRepoll, u.lastProbe = true, s.now, s.now
	}
	if len(due) == 0 {
		return
	}
	for _, e := range s.all {
		host := e.net.host.Load()
		switch {
		case e.mode() == modeSkip || !due[e.net.subnet.Load()] && (host == nil || !due[host.subnet.Load()]):
			continue
		case !e.net.silent.Load() && (host == nil || !host.silent.Load()):
			continue
		}
		if e.pace.missed.Load() > quickReadings { // a BMC that is still silent is asked again soon, as others come back one by one
			e.pace.missed.Store(quickReadings)
		}
		if e.reading.busy.Load() { // the poll in flight may have been too early, so another follows
			e.pace.hinted.Store(true)
		}
		e.sched.extra, e.sched.probeAt = true, 0
		s.move(e, s.now+1)
	}
}
