// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testwait"
)

// gatedBMC answers requests for its system only after open is called.
func gatedBMC(t *testing.T) (b *fakeBMC, open func()) {
	gate := make(chan struct{})
	b = newBMC(t, func(w http.ResponseWriter, _ *http.Request) { <-gate; fmt.Fprint(w, `{"PowerState":"On"}`) })
	open = sync.OnceFunc(func() { close(gate) })
	t.Cleanup(open)
	return b, open
}

func TestABMCHasTwoRequestsInFlightAcrossAllLogins(t *testing.T) {
	b, open := gatedBMC(t)
	e, other := start(t), b.place(goodPassword)
	other.User = "other"
	var wg sync.WaitGroup
	for range maxInFlight {
		wg.Go(func() { assert.NoError(t, get(t, e.Open(b.place(goodPassword)), Caller{})) })
	}
	testwait.Until(t, "both slots are taken", func() bool { return b.seen().requests == maxInFlight })
	sent := e.Stats().Requests
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, err := e.Open(other).Get(ctx, Caller{}, systemPath)
	require.ErrorIs(t, err, context.DeadlineExceeded)
	require.Equal(t, sent, e.Stats().Requests)
	open()
	wg.Wait()
	require.NoError(t, get(t, e.Open(other), Caller{}))
}

func TestTheFirstConnectionsAreKeptUpToTheBound(t *testing.T) {
	e := start(t, func(c *Config) { c.KeptConnections = 1 })
	kept, other := e.Open(newBMC(t, nil).place(goodPassword)), e.Open(newBMC(t, nil).place(goodPassword))
	dials := func(c *Client) uint64 {
		before := e.Stats().Connections
		require.NoError(t, get(t, c, Caller{}))
		return e.Stats().Connections - before
	}
	dials(kept)
	dials(other)
	require.Equal(t, []uint64{0, 1, 0, 1}, []uint64{dials(kept), dials(other), dials(kept), dials(other)})
	require.EqualValues(t, 1, e.Stats().Kept)
}

func TestReadingsWaitForTheConnectRatesAndCommandsDoNot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := start(t, func(c *Config) { c.ConnectRate, c.SubnetConnectRate = 4, 1 })
		waits := func(address string, reading bool) time.Duration {
			began := time.Now()
			require.NoError(t, e.ration(t.Context(), netip.MustParseAddr(address), reading))
			return time.Since(began)
		}
		require.Zero(t, waits("127.1.1.1", true))
		require.Zero(t, waits("127.1.1.2", false))
		require.Zero(t, waits("127.1.2.1", true), "another subnet")
		require.Zero(t, waits("127.1.3.1", true))
		require.Equal(t, time.Second/4, waits("127.1.4.1", true), "the rate of the whole engine")
		require.Equal(t, 2*time.Second-time.Second/4, waits("127.1.1.3", true), "the command was counted")
	})
}

// The budget of the next hour is used up, so a request that has to wait for it sees at once that it cannot meet its deadline.
func TestThePriorityAndNotTheContextDecidesWhoWaitsToConnect(t *testing.T) {
	for prio, waits := range map[priority]bool{periodic: true, urgent: false} {
		b := newBMC(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{}`) })
		e := start(t, func(c *Config) { c.ConnectRate = 1 })
		for range 3600 {
			e.connects.Reserve()
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		_, err := e.Open(b.place(goodPassword)).Get(ctx, Caller{priority: prio}, systemPath)
		cancel()
		require.Equal(t, waits, err != nil, "%v", err)
		require.Equal(t, waits, e.Stats().Connections == 0)
	}
}
