// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package lockout

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestPausesGrowWithTheRefusals(t *testing.T) {
	const m = time.Minute
	p, now := Policy{BackOff: 10 * m, Rest: 60 * m}, time.Unix(1e9, 0)
	for kind, pauses := range map[Kind][]time.Duration{
		Ordinary: {10 * m, 60 * m, 60 * m}, Brief: {m, 60 * m, 60 * m}, Restarting: {m, 10 * m, 20 * m, 40 * m, 60 * m, 60 * m},
	} {
		var last *node.Refusal
		for i, pause := range pauses {
			last = p.Refuse(last, now, kind)
			require.Equal(t, node.Refusal{At: now.UTC(), Times: i + 1, Until: now.UTC().Add(pause)}, *last, "kind %d", kind)
		}
	}
}

func TestTwoRefusalsWithinTheWindowSpendTheBudget(t *testing.T) {
	var own, sibling Budget
	own.Spend(10, 1)
	sibling.Spend(20, 1)
	require.False(t, own.Spent(30))
	for _, pair := range [][2]Budget{{own, sibling}, {sibling, own}} {
		pair[0].Merge(pair[1])
		require.True(t, pair[0].Spent(int64(node.RefusalWindow)+9))
		require.False(t, pair[0].Spent(int64(node.RefusalWindow)+10), "the older one has left the window")
	}
	own.Spend(50, 7)
	require.True(t, own.Spent(int64(node.RefusalWindow)+49))
}

func TestEachRequestOfAUserGetsOneTry(t *testing.T) {
	var fresh, spent Budget
	spent.Spend(0, node.MaxRefusals)
	require.False(t, fresh.MayRetry(1, nil, "a", false), "the conductor's own work")
	require.False(t, fresh.MayRetry(1, "a", "a", false), "the request that was refused")
	require.True(t, fresh.MayRetry(1, "b", "a", true))
	require.True(t, spent.MayRetry(1, "b", "a", false), "a command")
	require.False(t, spent.MayRetry(1, "b", "a", true), "a script that polls")
	require.True(t, spent.MayRetry(int64(node.RefusalWindow), "b", "a", true))
}
