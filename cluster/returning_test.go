// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
)

// stopInOrder ends a member as a conductor does at SIGTERM.
func stopInOrder(t *testing.T, m *Membership) {
	t.Helper()
	require.NoError(t, m.SetDraining(true))
	require.NoError(t, m.Leave(time.Second))
}

// The first host of a cluster has no peers, so the others must find it after its restart, whenever their next round is due.
func TestMemberWithoutPeersIsFoundSoonAfterItsRestart(t *testing.T) {
	for _, down := range []time.Duration{0, time.Second, 3 * time.Second, 10 * time.Minute} {
		t.Run(down.String(), func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				start := inMemory(t)
				first := start(t, "c1", 1, nil)
				second := start(t, "c2", 2, peers(first))
				sees(t, first, "c1", "c2")
				stopInOrder(t, first)
				sees(t, second, "c2")
				time.Sleep(down)

				first = start(t, "c1", 9, func(c *Config) { c.Listen = first.Addr() })
				time.Sleep(2 * returnEvery)
				assert.Equal(t, []string{"c1", "c2"}, memberNames(first.View()))
				assert.True(t, second.View().Lives("c1", 9))
			})
		})
	}
}

func TestMemberThatIsNoPeerIsNotCalledBack(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		start := inMemory(t)
		first := start(t, "c1", 1, nil)
		second := start(t, "c2", 2, peers(first))
		sees(t, first, "c1", "c2")
		stopInOrder(t, second)
		sees(t, first, "c1")

		apart := start(t, "other", 9, func(c *Config) { c.Listen = second.Addr() })
		time.Sleep(3 * rejoinEvery)
		assert.Equal(t, []string{"other"}, memberNames(apart.View()))
	})
}

func TestCallsDoNotFloodTheLogOfAMemberWithAWrongKey(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		start := inMemory(t)
		right, wrong := keysOf([]byte("0123456789abcdef")), keysOf([]byte("fedcba9876543210"))
		first := start(t, "c1", 1, func(c *Config) { c.Keys = right })
		second := start(t, "c2", 2, func(c *Config) { c.Keys, c.Peers = right, []string{first.Addr()} })
		sees(t, first, "c1", "c2")
		stopInOrder(t, first)
		sees(t, second, "c2")

		var out syncBuffer
		start(t, "c1", 9, func(c *Config) {
			c.Listen, c.Keys, c.Logger = first.Addr(), wrong, slog.New(slog.NewTextHandler(&out, nil))
		})
		const rounds = 10
		time.Sleep(rounds * rejoinEvery)
		assert.InDelta(t, rounds, strings.Count(out.String(), "another cluster key"), 2)
	})
}
