// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"cmp"
	"context"
	"hash/fnv"
	"math/rand/v2"
	"sync/atomic"
	"time"
)

const (
	roundTicks  = 512             // ticks of one turn
	wheelSlots  = 2 * roundTicks  // the wheel holds two turns, so that jitter never laps an entry
	jitterTicks = roundTicks / 10 // a reading lies within 10 % of a turn around its node's phase
	driftTicks  = roundTicks / 20 // it moves by at most 5 % from one turn to the next, so gaps are 95 to 105 % of a turn
	minTick     = 50 * time.Microsecond
	minWake     = 5 * time.Millisecond // the wheel advances at most this often
)

// The bounds of a stride.
const (
	mostTicks     = 4   // a reading that is three ticks late still comes within its interval
	mostReadings  = 300 // of a batch, which is spread over all subnets
	longestStride = 250 * time.Millisecond
)

// schedule is an entry's place on the wheel. Times are in ticks. Sweep.mu guards it.
type schedule struct {
	base, due  uint64 // its phase in the coming turn, and its next reading
	hintFrom   uint64 // the first tick at which a hint may trigger a reading
	probeAt    uint64 // its next reading on behalf of its subnet, see untilProbe
	next, prev *entry
	position   int32  // in Sweep.inOrder
	phase      uint16 // its offset within every turn; constant
	extra      bool   // the reading at due comes between two turns
}

// shortened returns 15/16 of an interval, which is one turn. With the jitter, two readings of a settled node then lie 88 to 99 % of the
// interval apart, and never more than promised.
func shortened(interval time.Duration) time.Duration { return max(1, interval*15/16) }

// tickOf returns the time between two slots of the wheel.
func tickOf(s Settings) time.Duration {
	// Recovery runs without power sync. Without both, the wheel still has machines identified and passwords proven.
	interval := cmp.Or(s.Interval, s.Recovery, usualRecovery)
	return max(shortened(interval)/roundTicks, minTick)
}

func phaseOf(uuid string) uint16 {
	h := fnv.New32a()
	_, _ = h.Write([]byte(uuid))
	return uint16(h.Sum32() % roundTicks)
}

// move schedules an entry's next reading. mu is held.
func (s *Sweep) move(e *entry, due uint64) {
	s.unlink(e)
	slot := &s.slots[due%wheelSlots]
	if e.sched.due, e.sched.next = due, *slot; *slot != nil {
		(*slot).sched.prev = e
	}
	*slot = e
}

// unlink takes an entry off the wheel, if it is on it. mu is held.
func (s *Sweep) unlink(e *entry) {
	at := &e.sched
	if at.prev != nil {
		at.prev.sched.next = at.next
	} else if slot := &s.slots[at.due%wheelSlots]; *slot == e {
		*slot = at.next
	}
	if at.next != nil {
		at.next.sched.prev = at.prev
	}
	at.next, at.prev = nil, nil
}

// nextPhase sets an entry's base to its next phase, and returns that. mu is held.
func (s *Sweep) nextPhase(e *entry) uint64 {
	if e.sched.base = s.now - s.now%roundTicks + uint64(e.sched.phase); e.sched.base <= s.now {
		e.sched.base += roundTicks
	}
	return e.sched.base
}

// returnToPhase moves an entry to its phase of the coming turn.
func (s *Sweep) returnToPhase(e *entry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.all[e.uuid] == e {
		s.wakeWheel()
		s.move(e, s.nextPhase(e))
	}
}

// alarm wakes the wheel while it sleeps through empty slots.
type alarm struct {
	set  atomic.Bool
	rung wakeup
}

// ring makes the wheel advance at its next tick. Call it after queueing the work.
func (a *alarm) ring() {
	if a.set.Load() {
		a.rung.signal()
	}
}

// turnWheel advances the wheel with the clock until ctx ends.
func (s *Sweep) turnWheel(ctx context.Context) {
	s.mu.Lock()
	s.started, s.now = time.Now(), 0
	t := time.NewTimer(s.until(1))
	s.mu.Unlock()
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.nets.alarm.rung:
			s.mu.Lock()
			s.endSleep()
			t.Reset(s.until(s.now + 1))
			s.mu.Unlock()
		case <-t.C:
			s.mu.Lock()
			s.endSleep()
			s.advance(s.clock())
			t.Reset(s.until(s.nextWork()))
			s.mu.Unlock()
		}
	}
}

// clock returns the tick that the time has reached. mu is held.
func (s *Sweep) clock() uint64 {
	return uint64(max(0, time.Since(s.started)/s.tick))
}

// until returns how long the wheel waits for a tick. mu is held.
func (s *Sweep) until(tick uint64) time.Duration {
	return max(time.Until(s.started.Add(time.Duration(tick)*s.tick)), minWake)
}

// nextWork returns the tick at which the wheel advances next, and lets it sleep if that is not the coming one. mu is held.
func (s *Sweep) nextWork() uint64 {
	first := s.now + 1
	for first < s.now+roundTicks && s.slots[first%wheelSlots] == nil {
		first++
	}
	next := max(first, s.now+s.stride())
	if next > s.now+1 {
		s.nets.alarm.set.Store(true) // before the queues are read
		if s.sleepsUntil = first; s.pending.any() || s.nets.revived.any() {
			s.endSleep()
			return s.now + 1
		}
	}
	return next
}

// stride returns how many ticks the wheel passes at once. Waking up costs as much as dozens of readings, so a fleet that fills every slot
// is read in fewer, larger batches (ADR 66). mu is held.
func (s *Sweep) stride() uint64 {
	perTick := len(s.inOrder) / roundTicks
	if perTick == 0 {
		return 1
	}
	return uint64(max(1, min(mostTicks, mostReadings/perTick, int(longestStride/s.tick))))
}

// endSleep moves the wheel over the empty slots that it has slept through. mu is held.
func (s *Sweep) endSleep() {
	if s.nets.alarm.set.Swap(false) {
		s.now = max(s.now, min(s.clock(), s.sleepsUntil-1))
	}
}

// wakeWheel must precede a change of the schedule by another goroutine than the wheel's. mu is held.
func (s *Sweep) wakeWheel() {
	s.nets.alarm.ring()
	s.endSleep()
}

// advance polls the entries that are due up to a tick, and schedules their next readings. mu is held.
func (s *Sweep) advance(to uint64) {
	if to > s.now+wheelSlots { // a process that was suspended does not catch up turn by turn
		s.now = to - wheelSlots
	}
	s.reschedulePending()
	s.repollSubnets()
	for s.now < to {
		s.now++
		for e := s.slots[s.now%wheelSlots]; e != nil; {
			next := e.sched.next
			if e.sched.due <= s.now {
				extra := e.sched.extra
				s.move(e, s.nextDue(e))
				if hinted := e.pace.hinted.Load(); e.poll(extra) && hinted {
					e.sched.hintFrom = s.now + s.hintTicks()
				}
			}
			e = next
		}
	}
}

// Configure applies new settings. Every node keeps its place on the wheel, so that its next reading comes within one new interval, and
// readings are spread as before. Only a node in power failure keeps its time instead, or gets a random one within the new recovery
// interval if that is shorter. A node's mode follows the settings at its next Track.
func (s *Sweep) Configure(settings Settings) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.endSleep()
	s.settings.Store(&settings)
	oldTick := s.tick
	s.tick = tickOf(settings)
	s.started = time.Now().Add(-time.Duration(s.now) * s.tick)
	for _, e := range s.all {
		e.sched.hintFrom = min(e.sched.hintFrom, s.now+s.hintTicks())
		if e.mode() != modeRecover || settings.Recovery <= 0 || e.sched.due <= s.now {
			continue
		}
		left := time.Duration(e.sched.due-s.now) * oldTick
		if most := shortened(settings.Recovery); left > most {
			left = rand.N(most) // spreads load
		}
		s.move(e, s.now+max(1, uint64(left/s.tick)))
	}
	s.nets.alarm.rung.signal()
	s.stagger.changed.signal()
}

// noRound is the value of Sweep.enough while no Round waits.
const noRound = -1

// Round reads all nodes once, with at most window readings at a time, and waits for all answers. It is the sweep without pacing, for
// benches. Calls must not overlap. It returns how many nodes it asked.
func (s *Sweep) Round(ctx context.Context, window int64) (asked int) {
	s.mu.Lock()
	s.ofRound = append(s.ofRound[:0], s.inOrder...)
	entries := s.ofRound
	s.mu.Unlock()
	defer s.enough.Store(noRound)
	for _, e := range entries {
		if s.inFlight.Load() >= window {
			s.awaitAnswers(ctx, window/2) // bursts put many datagrams into a system call, and need few wake-ups
		}
		if e.poll(false) {
			asked++
		}
	}
	s.awaitAnswers(ctx, 0)
	return asked
}

// awaitAnswers waits until at most so many readings are in flight.
func (s *Sweep) awaitAnswers(ctx context.Context, most int64) {
	s.enough.Store(most)
	for s.inFlight.Load() > most && ctx.Err() == nil {
		select {
		case <-s.drained:
		case <-ctx.Done():
		}
	}
}

// countAnswer ends a reading, and wakes a Round that has waited for it.
func (s *Sweep) countAnswer() {
	if s.inFlight.Add(-1) == s.enough.Load() {
		s.drained.signal()
	}
}
