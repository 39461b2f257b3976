// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package gcburst

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"
	"testing/synctest"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// TestMain keeps the host's free memory and the caller's GOGC from moving the targets.
func TestMain(m *testing.M) {
	looking.Interval = 0 // only its first call then has an effect
	looking.Do(func() {})
	debug.SetGCPercent(usualPercent)

	m.Run()
}

func percent() uint64 {
	synctest.Wait()
	return target()
}

func target() uint64 {
	s := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(s)
	return s[0].Value.Uint64()
}

func TestBurstEndsByItselfAndYieldsToGOGC(t *testing.T) {
	t.Setenv("GOGC", "")
	synctest.Test(t, func(t *testing.T) {
		for range 5 {
			Begin()
			time.Sleep(length * 3 / 4)
			require.EqualValues(t, 400, percent())
		}
		end := Backlog()
		require.EqualValues(t, 100, percent(), "a backlog goes before a burst")
		end()
		Begin()
		time.Sleep(length)
		require.EqualValues(t, 400, percent())
		time.Sleep(2 * length)
		require.EqualValues(t, 100, percent())
		t.Setenv("GOGC", "100")
		Begin()
		require.EqualValues(t, 100, percent())
	})
}

func TestLargeHeapGrowsByBytesNotByFactor(t *testing.T) {
	require.Equal(t, 225, percentFor(200<<20, unlimited, burst))
}

func TestGarbageDoesNotTakeALargeHeapBeyondTheBudget(t *testing.T) {
	const most uint64 = 500e6
	for _, l := range []load{calm, burst, backlog} {
		for live := uint64(10e6); live <= 400e6; live += 10e6 {
			require.LessOrEqual(t, live+live*uint64(percentFor(live, most, l))/100, most)
		}
		require.Equal(t, leastPercent, percentFor(4*most, most, l))
	}
}

func TestALargeHeapUsesSpareMemoryOnlyUnderLoad(t *testing.T) {
	require.Equal(t, usualPercent, percentFor(350e6, unlimited, calm))
	require.Equal(t, leastPercent, percentFor(600e6, unlimited, calm))
	require.Equal(t, 75, percentFor(4*calmHeap, unlimited, calm))
	require.Equal(t, usualPercent, percentFor(600e6, unlimited, backlog))
	require.Equal(t, 155, percentFor(450e6, unlimited, burst))
	require.Equal(t, usualPercent, percentFor(800e6, unlimited, burst), "a fleet that shuts down")
}

func TestTheSmallestKnownLimitSetsTheTarget(t *testing.T) {
	defer adjust()
	defer setBudget()
	unknown := func() (uint64, error) { return 0, memlimit.ErrNoLimit }
	runtime.GC()

	for limit, want := range map[uint64]uint64{1 << 10: leastPercent, 1 << 40: usualPercent} {
		testwait.Until(t, "the target to follow the limit", func() bool {
			setBudget(unknown, memlimit.Limit(limit), hostMemory)
			adjust()
			return target() == want
		})
	}
}

func TestTheTargetFollowsTheHeapAndABacklog(t *testing.T) {
	t.Setenv("GOGC", "")
	Watch()
	becomes := func(want uint64) {
		s := []metrics.Sample{{Name: "/gc/gogc:percent"}}
		testwait.Until(t, "the target to follow", func() bool {
			runtime.GC()
			metrics.Read(s)
			return s[0].Value.Uint64() == want
		})
	}
	heap := make([]byte, 650e6) // never touched, so it takes no memory
	becomes(leastPercent)
	end := Backlog()
	require.EqualValues(t, usualPercent, target())
	end()
	becomes(leastPercent)
	runtime.KeepAlive(heap)
	becomes(usualPercent)
}

func TestQuickAllocationBesideALargeHeapIsABurst(t *testing.T) {
	t.Setenv("GOGC", "")
	Watch()
	heap := make([]byte, 650e6)
	testwait.Until(t, "a calm target", func() bool {
		runtime.GC()
		return target() == leastPercent && !active.Load()
	})
	testwait.Until(t, "a burst", func() bool {
		garbage = make([]byte, 32<<20)
		return target() >= usualPercent
	})
	testwait.Until(t, "its end", func() bool { return target() == leastPercent })
	runtime.KeepAlive(heap)
}

func TestARestEndsWhenTheHeapReachesItsTarget(t *testing.T) {
	t.Setenv("GOGC", "")
	const operators = 1 << 40
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(operators))
	Watch()
	resting := func() bool {
		mu.Lock()
		defer mu.Unlock()
		require.Equal(t, applied == off, debug.SetMemoryLimit(-1) != operators)
		return applied == off
	}
	testwait.Until(t, "a rest", func() bool {
		runtime.GC()
		rest()
		return resting()
	})
	made := 0
	testwait.Until(t, "its end", func() bool {
		garbage = make([]byte, 8<<20)
		made += len(garbage)
		require.Less(t, made, 1<<30, "garbage grows without a collection")
		return !resting()
	})
}

var garbage []byte
