// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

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
	synctest.Test(t, func(t *testing.T) {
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
