// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"context"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/persistence/raftstore"
)

// writeCounter counts the writes to a connection.
type writeCounter struct {
	net.Conn
	writes *atomic.Int64
}

func (c writeCounter) Write(p []byte) (int, error) {
	c.writes.Add(1)
	return c.Conn.Write(p)
}

func TestAnIdleLeaderSendsLittleAndStaysQuick(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newMemoryCrowd(t)
		var dials, writes atomic.Int64
		cfg := c.config("c1", true)
		cfg.Net.Dial = func(ctx context.Context, at string) (net.Conn, error) {
			conn, err := c.dial(ctx, at)
			if err != nil {
				return nil, err
			}
			dials.Add(1)
			return writeCounter{conn, &writes}, nil
		}
		leader, err := raftstore.Open(cfg)
		require.NoError(t, err)
		defer leader.Close()
		follower := c.join("c2", false)
		time.Sleep(5 * time.Second)

		dials.Store(0)
		writes.Store(0)
		time.Sleep(9 * time.Second)
		require.Less(t, writes.Load(), int64(150), "a heartbeat is due every 100 to 200 ms, and the commit index once a second")
		require.LessOrEqual(t, dials.Load(), int64(4), "requests for the status")

		for _, id := range []string{"a", "b", "c"} { // The clock is fake, so only waiting takes time.
			time.Sleep(1300 * time.Millisecond)
			began := time.Now()
			c.commit(follower, putSetting(id, "1", 0))
			require.LessOrEqual(t, time.Since(began), 20*time.Millisecond)
			require.Equal(t, "1", settingOf(follower, id))
		}

		time.Sleep(5 * time.Second)
		began := time.Now()
		c.join("c3", false)
		require.Less(t, time.Since(began), time.Second, "a new member waits for the leader's next round")
	})
}

// stallingConn is a connection whose writes can be held up, as by lost packets.
type stallingConn struct {
	net.Conn
	writes atomic.Int64
	until  atomic.Pointer[time.Time] // no write passes earlier
}

func (c *stallingConn) Write(p []byte) (int, error) {
	c.writes.Add(1)
	if until := c.until.Load(); until != nil {
		time.Sleep(time.Until(*until))
	}
	return c.Conn.Write(p)
}

// idleLeader starts three voters and lets them become idle. It returns the leader, the connections that carry its two streams of
// heartbeats, and all its other connections.
func idleLeader(t *testing.T) (leader *raftstore.Store, heartbeats, others []*stallingConn) {
	t.Helper()
	c := newMemoryCrowd(t)
	var conns sync.Map
	cfg := c.config("c1", true)
	cfg.Net.Dial = func(ctx context.Context, at string) (net.Conn, error) {
		conn, err := c.dial(ctx, at)
		if err != nil {
			return nil, err
		}
		stalling := &stallingConn{Conn: conn}
		conns.Store(stalling, nil)
		return stalling, nil
	}
	leader, err := raftstore.Open(cfg)
	require.NoError(t, err)
	t.Cleanup(func() { _ = leader.Close() })
	c.join("c2", false)
	c.join("c3", false)
	time.Sleep(10 * time.Second)
	require.Len(t, leader.Members.Voters(), 3)

	for conn := range conns.Range {
		conn.(*stallingConn).writes.Store(0)
	}
	time.Sleep(4 * time.Second)
	synctest.Wait() // for a status request of this instant
	for key := range conns.Range {
		if conn := key.(*stallingConn); conn.writes.Swap(0) >= 15 {
			heartbeats = append(heartbeats, conn)
		} else {
			others = append(others, conn)
		}
	}
	require.Len(t, heartbeats, 2)
	return leader, heartbeats, others
}

// requireLeads fails if the leader gives up its role within some time.
func requireLeads(t *testing.T, leader *raftstore.Store, d time.Duration) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	require.False(t, leader.AwaitRole(ctx, false), "the leader has stepped down")
}

func TestAnIdleLeaderSurvivesStalledHeartbeats(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		leader, heartbeats, others := idleLeader(t)
		for _, conn := range heartbeats {
			conn.until.Store(new(time.Now().Add(3 * time.Second)))
		}
		requireLeads(t, leader, 4*time.Second)

		for _, conn := range others {
			conn.writes.Store(0)
		}
		requireLeads(t, leader, 4*time.Second)
		for _, conn := range others {
			require.Less(t, conn.writes.Load(), int64(15), "the commit index is repeated although the heartbeats are back")
		}
	})
}

func TestAnIdleLeaderSurvivesAPauseOfThreeQuartersOfItsPatience(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		leader, heartbeats, others := idleLeader(t)
		all := slices.Concat(heartbeats, others)
		for range 30 { // The pause begins up to a fifth of the patience after the last heartbeat.
			end := time.Now().Add(750 * time.Millisecond)
			for _, conn := range all {
				conn.until.Store(&end)
			}
			requireLeads(t, leader, 1234*time.Millisecond)
		}
	})
}
