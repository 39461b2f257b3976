// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc/internal/controller"
	"ferrite/internal/netutil/rawtcp"
	"ferrite/internal/testkit/testwait"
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
	for range controller.PerSystem {
		wg.Go(func() { assert.NoError(t, get(t, e.Open(b.place(goodPassword)), Caller{})) })
	}
	testwait.Until(t, "both slots are taken", func() bool { return b.seen().requests == controller.PerSystem })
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

func TestAConnectionThatTheBMCHasClosedGetsNoRequestAndLosesItsPlace(t *testing.T) {
	server, place := tlsBMC(t, nil)
	e := start(t)
	c := e.Open(place)
	hangUp := func() {
		k := c.idle[0]
		k.used = k.used.Add(-time.Minute)
		server.CloseClientConnections()
		testwait.Until(t, "the farewell", func() bool { return rawtcp.Readable(k.socket) })
	}
	require.NoError(t, get(t, c, Caller{}))
	c.reap(time.Now().Add(time.Second))
	require.EqualValues(t, 1, e.Stats().Kept, "an open one stays")

	hangUp()
	before := e.Stats().Requests
	require.NoError(t, get(t, c, Caller{}))
	require.Equal(t, before+1, e.Stats().Requests)

	hangUp()
	c.reap(time.Now())
	require.Zero(t, e.Stats().Kept)
}

func TestWithoutAPoolEachRequestHasItsOwnConnection(t *testing.T) {
	e := start(t, func(c *Config) { c.KeptConnections = 0 })
	require.NoError(t, get(t, e.Open(newBMC(t, nil).place(goodPassword)), Caller{}))
	require.Equal(t, e.Stats().Requests, e.Stats().Connections)
}
