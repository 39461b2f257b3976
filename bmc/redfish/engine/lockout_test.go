// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/node"
)

// tried sends a request that must fail, and reports whether the BMC has counted a refusal for it.
func tried(t *testing.T, b *fakeBMC, c *Client, by Caller) bool {
	t.Helper()
	before := b.seen().refusals
	err := get(t, c, by)
	require.Error(t, err)
	asked := b.seen().refusals - before
	require.LessOrEqual(t, asked, 1)
	require.Equal(t, asked == 0, Describe(err).Unasked, "%v", err)
	return asked == 1
}

func TestARefusedLoginIsTriedAgainAfterItsPause(t *testing.T) {
	const m = time.Minute
	for name, row := range map[string]struct {
		by     Caller
		pauses []time.Duration
	}{
		"as a rule":              {Caller{}, []time.Duration{100 * m, 500 * m, 500 * m}},
		"while the BMC restarts": {Caller{Restart: true}, []time.Duration{10 * m, 100 * m, 200 * m, 400 * m, 500 * m}},
	} {
		b := newBMC(t, nil)
		c := start(t, func(c *Config) { c.AuthBackOff, c.AuthRest = 100*m, 500*m }).Open(b.place("wrong"))
		for i, pause := range row.pauses {
			require.True(t, tried(t, b, c, row.by), "%s, try %d", name, i)
			age(c, pause-5*m)
			require.False(t, tried(t, b, c, row.by), "%s, before the end of pause %d", name, i)
			record := Describe(get(t, c, row.by)).Refused
			require.Equal(t, i+1, record.Times)
			age(c, 6*m)
		}
	}
}

func TestAUsersRequestGetsOneTry(t *testing.T) {
	b := newBMC(t, nil)
	c := start(t).Open(b.place("wrong"))
	require.True(t, tried(t, b, c, Caller{Request: 1}))
	require.False(t, tried(t, b, c, Caller{Request: 1}), "the same request")
	require.True(t, tried(t, b, c, Caller{Request: 2, Query: true}))
	require.False(t, tried(t, b, c, Caller{Request: 3, Query: true}), "a query after two refusals")
	require.True(t, tried(t, b, c, Caller{Request: 4}), "a command")
	age(c, node.RefusalWindow)
	require.True(t, tried(t, b, c, Caller{Request: 5, Query: true}), "a query an hour later")
}

func TestTheRefusalInANodesRecordCountsUntilALoginWorks(t *testing.T) {
	b := newBMC(t, nil)
	c, recorded := start(t).Open(b.place(goodPassword)), &node.Refusal{At: time.Now(), Times: 2}
	require.ErrorIs(t, get(t, c, Caller{Refused: recorded}), bmc.ErrLogin)
	require.Zero(t, b.seen())
	require.NoError(t, get(t, c, Caller{Refused: recorded, Request: 1}))
	b.forgetSessions()
	require.NoError(t, get(t, c, Caller{Refused: recorded}))
}

func TestTheLoginsOfOneBMCShareTheirRefusals(t *testing.T) {
	b, e := newBMC(t, nil), start(t)
	proven, first, second, third := e.Open(b.place(goodPassword)), e.Open(b.place("a")), e.Open(b.place("b")), e.Open(b.place("c"))
	require.NoError(t, get(t, proven, Caller{}))
	require.True(t, tried(t, b, first, Caller{}))
	require.True(t, tried(t, b, second, Caller{}))
	require.False(t, tried(t, b, third, Caller{}))

	b.forgetSessions()
	require.NoError(t, get(t, proven, Caller{}), "others cannot suspend a login that has worked (A6)")

	age(first, node.RefusalWindow)
	require.True(t, tried(t, b, third, Caller{}), "one of the two refusals is old")
	fourth := e.Open(b.place("d"))
	require.False(t, tried(t, b, fourth, Caller{}))
	third.Release()
	require.True(t, tried(t, b, fourth, Caller{}), "one of the two logins is no longer used")
}
