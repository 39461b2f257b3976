// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stall

import (
	"context"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const timeout = 6 * time.Second

// watched is a disk with a Watch, on the fake clock.
type watched struct {
	writes, waiting, bulk Calls

	latency atomic.Int64 // of a sync
	frozen  atomic.Bool
	full    atomic.Bool
	probes  atomic.Int64

	mu      sync.Mutex // guards changes
	changes []*Hang
}

func watch(t *testing.T) *watched {
	d := &watched{}
	w := Watch{
		Timeout: timeout,
		Kinds: []Kind{
			{Calls: &d.writes, Name: "a write"}, {Calls: &d.waiting, Name: "a commit", WaitsForRoom: true}, {Calls: &d.bulk, Name: "a copy", Bulk: true},
		},
		Probe: func() bool { d.probes.Add(1); d.sync(t.Context()); return d.full.Load() },
		Changed: func(h *Hang) {
			d.mu.Lock()
			defer d.mu.Unlock()
			d.changes = append(d.changes, h)
		},
	}
	ctx := t.Context()
	go w.Run(func(tick time.Duration) bool { time.Sleep(tick); return ctx.Err() == nil })
	t.Cleanup(func() { time.Sleep(time.Minute) }) // for the last probe
	return d
}

func (d *watched) sync(ctx context.Context) {
	time.Sleep(time.Duration(d.latency.Load()))
	for d.frozen.Load() && ctx.Err() == nil {
		time.Sleep(10 * time.Millisecond)
	}
}

// after returns the changes so far, after some more time.
func (d *watched) after(pause time.Duration) []*Hang {
	time.Sleep(pause)
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.changes
}

func TestAFrozenDiskIsReportedOnceAndSoIsItsReturn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := watch(t)
		d.frozen.Store(true)
		call := d.writes.Begin()
		require.Empty(t, d.after(timeout))
		changes := d.after(2 * time.Second)
		require.Len(t, changes, 1)
		assert.True(t, changes[0].WholeDisk)
		assert.Equal(t, "a write", changes[0].What)
		require.Len(t, d.after(time.Hour), 1)
		assert.EqualValues(t, 1, d.probes.Load(), "probes must not pile up")

		d.frozen.Store(false)
		call.End()
		assert.Equal(t, []*Hang{changes[0], nil}, d.after(2*time.Second))
	})
}

func TestAnIdleDiskIsProbedRarelyAndFoundFrozen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := watch(t)
		require.Empty(t, d.after(time.Minute))
		assert.LessOrEqual(t, d.probes.Load(), int64(20))
		d.frozen.Store(true)
		changes := d.after(10 * time.Second)
		require.Len(t, changes, 1)
		assert.Equal(t, probeName, changes[0].What)
	})
}

func TestACallOfManySlowSyncsIsNoHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := watch(t)
		time.Sleep(time.Minute)
		d.latency.Store(int64(2 * time.Second))
		for _, syncs := range []int{mostSyncs, 1, 4, mostSyncs} {
			call := d.writes.Begin()
			for range syncs {
				d.sync(t.Context())
			}
			call.End()
		}
		assert.Empty(t, d.after(time.Minute))
	})
}

func TestOneCallThatHangsIsFoundAmongOthersThatReturn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := watch(t)
		stuck := d.writes.Begin()
		for range 75 {
			call := d.writes.Begin()
			time.Sleep(100 * time.Millisecond)
			call.End()
		}
		changes := d.after(0)
		require.Len(t, changes, 1)
		assert.False(t, changes[0].WholeDisk)

		d.latency.Store(int64(5 * time.Second))
		require.Len(t, d.after(20*time.Second), 1, "slow probes must not end the hang")
		stuck.End()
		assert.Equal(t, []*Hang{changes[0], nil}, d.after(time.Second))
	})
}

func TestCallsThatOverlapWithoutEndAreNoHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := watch(t)
		call := d.writes.Begin()
		for range 100 {
			time.Sleep(time.Second)
			next := d.writes.Begin()
			call.End()
			call = next
		}
		assert.Empty(t, d.after(0))
	})
}

func TestADiskWhoseSyncsAllComeTooLateStaysHung(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := watch(t)
		d.latency.Store(int64(timeout + 2*time.Second))
		assert.Len(t, d.after(10*time.Minute), 1)
	})
}

func TestWaitingForRoomIsNoHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := watch(t)
		d.full.Store(true)
		d.waiting.Begin()
		require.Empty(t, d.after(time.Hour))
		d.full.Store(false)
		require.Empty(t, d.after(timeout))
		assert.Len(t, d.after(timeout), 1, "the call has room now, and still does not return")
	})
}

func TestABulkCallMayTakeLongerButNotForEver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := watch(t)
		d.bulk.Begin()
		require.Empty(t, d.after(bulkTimeouts*timeout))
		assert.Len(t, d.after(timeout), 1)
	})
}

func TestAPauseOfTheProcessIsNoHang(t *testing.T) {
	var writes Calls
	var stood time.Duration
	r := newRun(Watch{
		Timeout: timeout, Kinds: []Kind{{Calls: &writes}}, Probe: func() bool { return false },
		Changed: func(h *Hang) { t.Errorf("reported: %v", h) }, Stood: func(took time.Duration) { stood = took },
	})
	writes.Begin()
	for _, gap := range []time.Duration{time.Second / 2, time.Second / 2, time.Hour} {
		r.look(gap)
	}
	assert.Equal(t, time.Hour, stood)
}

func TestAProbeLeavesNoFile(t *testing.T) {
	dir := t.TempDir()
	p, err := OpenProbe(dir)
	require.NoError(t, err)
	defer p.Close()
	require.NoError(t, p.Sync())
	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	assert.Empty(t, files)
}
