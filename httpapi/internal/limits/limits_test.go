// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import (
	"log/slog"
	"net/http"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/valyala/fasthttp"

	"ferrite/node"
	"ferrite/node/inventory/wire"
)

func newGate(t *testing.T, l Limits) *Gate {
	t.Helper()
	g, err := NewGate(l, nil, slog.New(slog.DiscardHandler), nil)
	require.NoError(t, err)
	return g
}

func TestAddressKey(t *testing.T) {
	for address, want := range map[string]string{
		"192.0.2.7": "192.0.2.7", "::ffff:192.0.2.7": "192.0.2.7", "2001:db8:0:1:2:3:4:5": "2001:db8:0:1::", "fe80::1%eth0": "fe80::",
	} {
		assert.Equal(t, want, AddressKey(netip.MustParseAddr(address)).String())
	}
	assert.False(t, AddressKey(netip.Addr{}).IsValid())
}

func TestOneAddressHoldsHalfOfTheBudget(t *testing.T) {
	g := newGate(t, Limits{HeldBytes: 1000})
	from := func(address string) *Conn { return &Conn{gate: g, from: netip.MustParseAddr(address)} }
	a, b, c := from("192.0.2.1"), from("192.0.2.2"), from("192.0.2.3")
	assert.True(t, a.hold(500))
	assert.False(t, from("192.0.2.1").hold(1))
	assert.True(t, b.hold(500))
	assert.False(t, c.hold(1))

	var answer fasthttp.RequestCtx
	answer.SetBody(make([]byte, freeBytes+700))
	require.ErrorIs(t, c.HoldResponse(&answer), errNoRoom, "a read")
	answer.Request.Header.SetMethod(http.MethodPatch)
	require.NoError(t, c.HoldResponse(&answer), "a completed change")
	assert.EqualValues(t, 1700, g.Stats().HeldBytes)

	for _, conn := range []*Conn{a, b, c, c} {
		conn.Release()
	}
	assert.Zero(t, g.Stats().HeldBytes)
	assert.Empty(t, g.budget.of)
}

func TestARefusedBulkRequestKeepsNoSlot(t *testing.T) {
	g := newGate(t, Limits{Working: 1})
	first, err := g.Enter(node.RankCommand, time.Millisecond)
	require.NoError(t, err)
	_, err = g.Enter(node.RankBulk, time.Millisecond)
	var refusal *wire.Refusal
	require.ErrorAs(t, err, &refusal)
	assert.Equal(t, 1, refusal.Ahead)
	first.Leave()
	first.Leave()
	_, err = g.Enter(node.RankBulk, time.Millisecond)
	require.NoError(t, err)
}

func TestAFreeSlotCostsNoAllocation(t *testing.T) {
	g := newGate(t, Limits{})
	assert.Zero(t, testing.AllocsPerRun(100, func() {
		slot, _ := g.Enter(node.RankBulk, time.Second)
		slot.Leave()
	}))
}
