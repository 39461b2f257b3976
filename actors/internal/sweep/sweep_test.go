// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"sync"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestAMatchingReadingCostsNoSampleAndNoAllocation(t *testing.T) { // P1
	b := sweepOnTable(t, 1, nil)
	m := b.bmcs[0]
	m.asked, m.answered = make([]uint64, 0, 2000), make([]uint64, 0, 2000)
	assert.Zero(t, testing.AllocsPerRun(1000, func() { m.e.poll(false) }))
	assert.Equal(t, Stats{Polls: 1001, Matches: 1001}, b.s.Stats())
	assert.Empty(t, b.reported)
}

func TestAMatchingReadingIsDeliveredOnceALateCommandHasExpired(t *testing.T) { // P1, P8
	deadline := time.Now().Add(time.Hour)
	b := sweepOnTable(t, 1, func(_ int, n *node.Node) { n.Overdue = &node.Overdue{State: node.PowerOn, Till: deadline} })
	b.bmcs[0].e.poll(false)
	assert.Empty(t, b.reported)

	b.s.cfg.Clock = func() time.Time { return deadline }
	b.bmcs[0].e.poll(false)
	assert.Len(t, b.reported, 1)
}

// A node that is being added or removed must not hold up the drivers' goroutines.
func TestAMatchingReadingTakesNoLockOfTheSweep(t *testing.T) { // P1
	b := sweepOnTable(t, 1, nil)
	for _, lock := range []sync.Locker{&b.s.mu, &b.s.index, &b.s.queue.mu, &b.s.pending.mu, &b.s.nets.mu} {
		lock.Lock()
		defer lock.Unlock()
	}
	b.bmcs[0].e.poll(false)
	assert.EqualValues(t, 1, b.s.matches.Load())
}

func TestANodeTakesAtMost400Bytes(t *testing.T) {
	assert.LessOrEqual(t, int(unsafe.Sizeof(entry{})), 400)
}

// saturated returns a sweep in which all nodes differ from their records, and the last two have found no free slot.
func saturated(t *testing.T) (b *benchSweep, first, second *node.Node) {
	b = sweepOnTable(t, MaxSamples+2, nil)
	b.takes = true
	for _, m := range b.bmcs {
		m.on = true
	}
	b.s.Round(t.Context(), 1)
	require.Len(t, b.reported, MaxSamples)
	clear(b.reported)
	return b, b.nodes[MaxSamples], b.nodes[MaxSamples+1]
}

func TestQueuedSamplesAreReportedInOrderAndInTheirNewestVersion(t *testing.T) {
	b, first, second := saturated(t)
	newer := *first
	newer.Rev++
	b.s.Track(&newer)
	b.s.find(first.UUID).poll(false)
	assert.EqualValues(t, 2, b.s.Stats().Late)
	b.done[0]()
	assert.Equal(t, map[string]node.Msg{first.UUID: node.SyncSample{Rev: newer.Rev, State: node.PowerOn, AfterGap: true}}, b.reported)
	for i := 1; i < len(b.done); i++ {
		b.done[i]()
	}
	assert.Contains(t, b.reported, second.UUID)
	assert.Zero(t, b.s.Stats().Deciding)
	assert.Zero(t, b.s.Stats().Late)
}

// A node may leave and return, or be deleted and created again. Its new actor must not act on a reading from before.
func TestASampleOfAForgottenNodeIsNotReported(t *testing.T) { // P3
	b, first, second := saturated(t)
	b.s.Forget(first.UUID)
	b.s.Track(first)
	b.done[0]()
	assert.NotContains(t, b.reported, first.UUID)
	assert.Contains(t, b.reported, second.UUID, "the slot goes to the next sample")
}

type reporterFunc func() bool

func (f reporterFunc) Report(string, node.Msg, func()) bool { return f() }

// Otherwise Forget could return between the sweep's check and the delivery, and the sample would reach the node's next actor.
func TestANodeCannotBeForgottenWhileItsSampleIsDelivered(t *testing.T) { // P3
	b := sweepOnTable(t, 1, nil)
	var excluded bool
	b.s.cfg.Reporter = reporterFunc(func() bool {
		if excluded = !b.s.index.TryLock(); !excluded {
			b.s.index.Unlock()
		}
		return true
	})
	b.bmcs[0].on = true
	b.bmcs[0].e.poll(false)
	assert.True(t, excluded)
}

// Actors call Track after every commit, and must not wait for a turn of the wheel or a scan for metrics.
func TestTrackingAKnownNodeDoesNotWaitForTheWheel(t *testing.T) {
	b := sweepOnTable(t, 1, nil)
	n := *b.nodes[0]
	n.Rev, n.PowerState = 2, node.PowerOn
	for range b.s.entries {
		b.s.Track(&n)
		assert.Equal(t, n.Rev, b.s.Revision(n.UUID))
	}
}

func TestAClosedSweepTracksNothing(t *testing.T) {
	b := sweepOnTable(t, 1, nil)
	b.s.Close()
	b.s.Track(b.nodes[0])
	b.s.Forget(b.nodes[0].UUID)
	assert.Zero(t, b.s.Len())
	assert.Equal(t, 1, b.bmcs[0].closed)
}
