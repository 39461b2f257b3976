// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"context"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

// standing makes a sweep that nobody turns, with so many nodes on it.
func standing(t *testing.T, nodes int, interval, recovery time.Duration) *Sweep {
	s := sweepOnTable(t, nodes, nil).s
	s.setInterval(interval, recovery)
	return s
}

func (s *Sweep) setInterval(interval, recovery time.Duration) {
	s.Configure(Settings{Interval: interval, Recovery: recovery, Policy: s.settings.Load().Policy})
}

// places are the ticks at which nodes are due.
func (s *Sweep) places() map[string]uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := map[string]uint64{}
	for id, e := range s.all {
		out[id] = e.sched.due
	}
	return out
}

// TestAnotherIntervalMovesNobody: readings are as far apart on the wheel as before, so there is no burst; and the wheel continues from
// its position, at another speed.
func TestAnotherIntervalMovesNobody(t *testing.T) {
	for _, c := range []struct{ from, to time.Duration }{{time.Hour, time.Second}, {time.Second, time.Hour}, {45 * time.Second, 0}, {0, 45 * time.Second}} {
		s := standing(t, 200, c.from, time.Minute)
		s.mu.Lock()
		s.advance(700) // in the middle of a round
		s.mu.Unlock()
		before, now := s.places(), s.now
		earliest := time.Now()
		s.setInterval(c.to, time.Minute)
		latest := time.Now()
		if s.tick != tickOf(Settings{Interval: c.to, Recovery: time.Minute}) || s.now != now || !maps.Equal(before, s.places()) {
			t.Errorf("%s to %s: tick %s, at %d after %d, nodes moved: %v", c.from, c.to, s.tick, s.now, now, !maps.Equal(before, s.places()))
		}
		if at := s.started.Add(time.Duration(s.now) * s.tick); at.Before(earliest) || at.After(latest) {
			t.Errorf("%s to %s: the wheel stands at %s, wanted now: it would turn at once, or not for a while", c.from, c.to, at.Sub(latest))
		}
		for id, due := range s.places() {
			if due <= s.now || due > s.now+roundTicks+2*jitterTicks {
				t.Fatalf("%s is due in %d ticks, wanted within one turn", id, due-s.now)
			}
		}
	}
}

// TestAnotherIntervalIsNotForWhoIsGivenUpOn: nodes in power failure pause for a duration, not a number of turns.
func TestAnotherIntervalIsNotForWhoIsGivenUpOn(t *testing.T) {
	s := standing(t, 1, 512*time.Second, 300*time.Second)
	for _, e := range s.all {
		e.want.mode.Store(modeRecover)
		s.move(e, s.now+200)
		pause := 200 * s.tick
		s.setInterval(5120*time.Second, 300*time.Second)
		if got := time.Duration(e.sched.due-s.now) * s.tick; got > pause || got < pause-s.tick {
			t.Errorf("%s left after another interval, wanted %s", got, pause)
		}
		s.setInterval(5120*time.Second, 20*time.Second)
		if got := time.Duration(e.sched.due-s.now) * s.tick; got > max(20*time.Second, s.tick) {
			t.Errorf("%s left after another pause of 20 s", got)
		}
	}
}

func TestTheWheelSleepsThroughEmptySlotsAndWakesForWork(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		b := sweepOnTable(t, 2, nil)
		s, first, second := b.s, b.bmcs[0], b.bmcs[1]
		s.Forget(b.nodes[1].UUID)
		go s.turnWheel(t.Context())
		look := func(m *tableBMC) (readings int, position uint64) {
			synctest.Wait()
			s.mu.Lock()
			defer s.mu.Unlock()
			return len(m.asked), s.now
		}
		positions := map[uint64]bool{}
		for range 3 * roundTicks {
			time.Sleep(s.tick)
			_, now := look(first)
			positions[now] = true
		}
		before, _ := look(first)
		require.InDelta(t, 3, before, 1)
		require.Less(t, len(positions), 10, "the wheel has woken for empty slots")

		first.e.hint()
		time.Sleep(2 * s.tick)
		after, _ := look(first)
		require.Greater(t, after, before, "a hint has not woken the wheel")

		s.Forget(b.nodes[0].UUID)
		time.Sleep(testInterval * 5 / 2)
		b.track(b.nodes[1], second)
		wait := (uint64(second.e.sched.phase) + roundTicks - 1 - s.clock()%roundTicks) % roundTicks
		time.Sleep(time.Duration(wait) * s.tick)
		early, _ := look(second)
		time.Sleep(2 * s.tick)
		due, _ := look(second)
		require.Equal(t, []int{0, 1}, []int{early, due}, "a new node is first read at its phase")
	})
}

// timedBMC notes the time of each reading.
type timedBMC struct{ at []time.Time }

func (m *timedBMC) Poll(to bmc.Sink) {
	m.at = append(m.at, time.Now())
	to.PowerPolled(node.PowerOff, nil)
}

func (*timedBMC) Close() {}

func TestALargeFleetIsReadInFewerBatchesAndStillWithinItsInterval(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const interval = 45 * time.Second
		s := standing(t, 4*roundTicks, interval, 0)
		var all []*timedBMC
		for _, e := range s.inOrder {
			all = append(all, &timedBMC{})
			e.handle.open = all[len(all)-1]
		}
		ctx, stop := context.WithTimeout(t.Context(), 6*shortened(interval))
		defer stop()
		s.turnWheel(ctx)
		batches := map[time.Time]bool{}
		for _, m := range all {
			require.GreaterOrEqual(t, len(m.at), 5)
			for i, at := range m.at[1:] {
				require.Less(t, at.Sub(m.at[i]), interval)
				batches[at] = true
			}
		}
		require.LessOrEqual(t, len(batches), 6*roundTicks/3)
	})
}

func TestAStrideKeepsBatchesSmall(t *testing.T) {
	for nodes, want := range map[int]uint64{20: 1, 5000: 3, 50_000: 3, 75_000: 2, 500_000: 1} {
		s := &Sweep{tick: tickOf(Settings{Interval: 45 * time.Second}), inOrder: make([]*entry, nodes)}
		require.Equal(t, want, s.stride(), "%d nodes", nodes)
	}
}

func TestScansAndCountsFollowTheNodesThatComeAndGo(t *testing.T) {
	b := sweepOnTable(t, 5, nil)
	b.s.Forget(b.nodes[1].UUID)
	b.s.Forget(b.nodes[4].UUID) // it has taken the other's position
	b.nodes[2].Maintenance = true
	b.s.Track(b.nodes[2])
	var listed []string
	for _, p := range b.s.Pulses(nil) {
		listed = append(listed, p.UUID)
	}
	require.Equal(t, []string{b.nodes[0].UUID, b.nodes[3].UUID, b.nodes[2].UUID}, listed)
	require.Equal(t, 2, b.s.Demand().Nodes)
}

func TestRedfishNodesDemandNothingOfIPMI(t *testing.T) {
	b := rackOnTable(t, 3, nil)
	skills := *b.s.cfg.Skills["ipmitool"]
	skills.Protocol = "redfish"
	b.s.cfg.Skills["ipmitool"] = &skills
	b.s.Track(b.nodes[0])

	require.Equal(t, 3, b.s.Synced())
	require.Equal(t, 2, b.s.Demand().Nodes)
	require.Equal(t, map[string]int{"192.0.2.0/24": 2}, b.s.Demand().Subnets)
}

func TestASweepWithoutIntervalsRests(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := standing(t, 20, 0, 0)
		ctx, stop := context.WithTimeout(t.Context(), time.Minute)
		defer stop()
		s.turnWheel(ctx)
		require.Less(t, s.now, uint64(roundTicks), "the wheel has visited nodes several times in a minute")
	})
}
