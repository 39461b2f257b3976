// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

func TestAnAnswerCountsInAFrozenSubnet(t *testing.T) {
	b := rackOnTable(t, 60, func(_ int, n *node.Node) { n.PowerState = node.PowerOn })
	for _, m := range b.bmcs {
		m.dead = true
	}
	b.pass(5 * time.Minute)

	clear(b.reported)
	for _, m := range b.bmcs[36:] {
		m.dead = false
	}
	b.pass(2 * testInterval)

	require.EqualValues(t, 1, b.s.Stats().SubnetsDown)
	require.Len(t, b.reported, 24)
	for _, m := range b.bmcs[36:] {
		sample := node.SyncSample{Rev: 1, State: node.PowerOff, AfterGap: true}
		require.Equal(t, sample, b.reported[m.e.uuid])
		require.False(t, b.s.Silent(m.e.uuid))
		require.True(t, m.e.stillAsRead(deferred{sample, time.Now()}), "it would get no turn")
	}
}

func TestOnlyAnOutageIsAGap(t *testing.T) { // P11
	b := sweepOnTable(t, 3, func(_ int, n *node.Node) { n.PowerState = node.PowerOn })
	shutDown, cut, neverSeen := b.bmcs[0], b.bmcs[1], b.bmcs[2]
	shutDown.on = true
	cut.on = true
	b.pass(2 * testInterval)

	cut.dead = true
	b.pass(2 * testInterval)

	cut.dead = false
	cut.on = false
	shutDown.on = false
	b.pass(2 * testInterval)

	for m, gap := range map[*tableBMC]bool{shutDown: false, cut: true, neverSeen: true} {
		require.Equal(t, node.SyncSample{Rev: 1, State: node.PowerOff, AfterGap: gap, Watched: !gap}, b.reported[m.e.uuid])
	}
}

func TestAStalledReadingIsAGapUnlessTheBMCIsAlwaysSlow(t *testing.T) { // P11
	for usual, gap := range map[time.Duration]bool{time.Second: true, 15 * time.Second: false} {
		bubble.Test(t, func(t *testing.T) {
			b := sweepOnTable(t, 1, func(_ int, n *node.Node) { n.PowerState = node.PowerOn })
			m := b.bmcs[0]
			m.dead = true // the test answers in its place
			answer := func(after time.Duration, state node.PowerState) {
				m.e.poll(false)
				time.Sleep(after)
				m.e.PowerPolled(state, nil)
			}

			answer(usual, node.PowerOn)
			answer(20*time.Second, node.PowerOff)
			require.Equal(t, node.SyncSample{Rev: 1, State: node.PowerOff, AfterGap: gap, Watched: !gap, NewlyOff: !gap}, b.reported[m.e.uuid])
		})
	}
}

func TestANodeIsOverdueOnlyAfterItsFairTime(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		b := sweepOnTable(t, 3, func(i int, n *node.Node) { n.Maintenance = i == 2 })
		overdue := func() int { return b.s.Overdue(time.Now(), func(time.Duration) {}) }
		b.bmcs[1].on = true // it differs, but it is read
		b.bmcs[1].e.poll(false)

		time.Sleep(3 * testInterval)
		require.Zero(t, overdue())

		time.Sleep(time.Second)
		b.nodes[2].Maintenance = false
		b.s.Track(b.nodes[2])
		require.Equal(t, 1, overdue())

		b.bmcs[0].e.poll(false)
		require.Zero(t, overdue())
	})
}
