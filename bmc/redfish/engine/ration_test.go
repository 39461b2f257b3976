// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"net/netip"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/time/rate"

	"ferrite/bmc/internal/controller"
	"ferrite/internal/host/openfiles"
	"ferrite/internal/testkit/testwait"
)

// waited returns how long a new connection waits for the rates.
func waited(t *testing.T, e *Engine, address string, prio priority) time.Duration {
	began := time.Now()
	c := e.Open(Place{Endpoint: Endpoint{Host: address}})
	assert.NoError(t, c.ration(t.Context(), netip.MustParseAddr(address), prio)) //nolint:testifylint // goroutines call this
	return time.Since(began)
}

func TestReadingsWaitForTheConnectRatesAndCommandsDoNot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := start(t, func(c *Config) { c.ConnectRate, c.SubnetConnectRate = 4, 1 })
		require.Zero(t, waited(t, e, "127.1.1.1", periodic))
		require.Zero(t, waited(t, e, "127.1.1.2", urgent))
		require.Zero(t, waited(t, e, "127.1.2.1", periodic), "another subnet")
		require.Zero(t, waited(t, e, "127.1.3.1", periodic))
		require.Equal(t, time.Second/4, waited(t, e, "127.1.4.1", periodic), "the rate of the whole engine")
		require.Equal(t, 2*time.Second-time.Second/4, waited(t, e, "127.1.1.3", periodic), "the command was counted")
	})
}

func TestAFloodOfCommandsLeavesReadingsHalfTheRateAndASecondOfDebt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := start(t, func(c *Config) { c.ConnectRate = 4 })
		for range 1000 {
			waited(t, e, "127.1.1.1", urgent)
		}
		for range 4 {
			require.Equal(t, time.Second/2, waited(t, e, "127.1.1.2", periodic))
		}
		require.Equal(t, time.Second/4, waited(t, e, "127.1.1.2", periodic))
	})
}

// exhausted returns an engine that allows its next connection in an hour.
func exhausted(t *testing.T) *Engine {
	e := start(t, func(c *Config) { c.ConnectRate = 1 })
	for range 3600 {
		e.connects.limiter.Reserve()
	}
	return e
}

// A request that has to wait sees at once that it cannot meet its deadline.
func TestThePriorityAndNotTheContextDecidesWhoWaitsToConnect(t *testing.T) {
	for prio, waits := range map[priority]bool{periodic: true, urgent: false} {
		b := newBMC(t, nil)
		e := exhausted(t)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		_, err := e.Open(b.place(goodPassword)).Get(ctx, Caller{priority: prio}, systemPath)
		cancel()
		require.Equal(t, waits, err != nil, "%v", err)
		require.Equal(t, waits, e.Stats().Connections == 0)
	}
}

func TestACommandDoesNotQueueBehindReadingsThatWaitToConnect(t *testing.T) {
	b := newBMC(t, nil)
	e := exhausted(t)
	c := e.Open(b.place(goodPassword))
	ctx, cancel := context.WithCancel(t.Context())
	defer time.AfterFunc(time.Minute, cancel).Stop()

	var readings sync.WaitGroup
	for range controller.PerSystem {
		readings.Go(func() { _, _ = c.Get(ctx, Caller{priority: periodic}, systemPath) })
	}
	testwait.Until(t, "readings hold both slots", func() bool { return e.connects.waiting.Load() == controller.PerSystem })

	_, err := c.Get(ctx, Caller{}, systemPath)
	cancel()
	readings.Wait()
	require.NoError(t, err)
	require.Equal(t, 1, b.seen().logins)
}

func TestTheConnectRateFollowsTheFleetUnlessItIsGiven(t *testing.T) {
	for name, x := range map[string]struct {
		rate, nodes, connecting int
		given                   bool
		want                    rate.Limit
	}{
		"a small fleet":      {rate: 500, nodes: 100, want: 500},
		"a large fleet":      {rate: 500, nodes: 9000, want: 600},
		"the default, given": {rate: 500, nodes: 9000, given: true, want: 500},
		"another rate":       {rate: 2, nodes: 100, want: 2},
		"no limit":           {nodes: 100, want: rate.Inf},
		"a silent fleet":     {rate: 500, nodes: 9000, connecting: openfiles.Limit() / 2, want: 500},
	} {
		synctest.Test(t, func(t *testing.T) {
			e := start(t, func(c *Config) { c.ConnectRate, c.ConnectRateGiven = x.rate, x.given })
			e.connecting.Store(int64(x.connecting))
			for range x.nodes {
				e.Handle(Place{}, "", Caller{}, unwrapped)
			}
			e.Handle(Place{}, "", Caller{}, unwrapped).Close()

			time.Sleep(e.cfg.Linger)
			require.InDelta(t, float64(x.want), float64(e.connects.limiter.Limit()), 0, name)
		})
	}
}

func TestTheRatesLetOneOfTwoSurvivorsReadHalfOf50000BMCsInAnInterval(t *testing.T) {
	const nodes = 25_000
	for _, given := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			e := start(t, func(c *Config) {
				*c = Defaults()
				c.ConnectRateGiven = given
			})
			e.handles.Store(nodes)
			c := e.Open(Place{})

			began := time.Now()
			for i := range nodes {
				require.NoError(t, c.ration(t.Context(), netip.AddrFrom4([4]byte{127, 1, byte(i % 100), 1}), periodic))
			}
			require.Equal(t, given, time.Since(began) > 40*time.Second, time.Since(began))
		})
	}
}

func TestARateIsShortWhileItsQueueIsLong(t *testing.T) {
	for _, want := range []Shortfalls{{Overall: 1}, {Subnets: 1}} {
		synctest.Test(t, func(t *testing.T) {
			e := start(t, func(c *Config) { c.ConnectRate, c.SubnetConnectRate = want.Overall, want.Subnets })
			var readings sync.WaitGroup
			defer readings.Wait()
			for range 20 {
				readings.Go(func() { waited(t, e, "127.1.1.1", periodic) })
			}

			synctest.Wait()
			require.Equal(t, want, e.Shortfalls())
			time.Sleep(15 * time.Second)
			require.Zero(t, e.Shortfalls())
		})
	}
}
