// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package progress

import (
	"io"
	"net"
	"os"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

const timeout = 5 * time.Second

// call sends a message and waits for one byte. It returns how long that took on the fake clock.
func call(c net.Conn, deadline time.Duration, size int) (time.Duration, error) {
	began := time.Now()
	err := c.SetDeadline(began.Add(deadline))
	if err == nil {
		_, err = c.Write(make([]byte, size))
	}
	if err == nil {
		_, err = c.Read(make([]byte, 1))
	}
	return time.Since(began), err
}

func TestDeadlinesFollowProgress(t *testing.T) {
	for name, c := range map[string]struct {
		deadline   time.Duration
		size, take int           // the peer takes one write a second, and answers if it has taken all
		failsAfter time.Duration // 0 = the call succeeds
	}{
		"a slow peer gets the whole message":      {timeout, 20 * maxWrite, 20 * maxWrite, 0},
		"a peer that takes nothing":               {timeout, 20 * maxWrite, 0, timeout},
		"a peer that stops":                       {timeout, 20 * maxWrite, 10 * maxWrite, 10*time.Second + timeout},
		"a far deadline does not hold up a stall": {time.Hour, 20 * maxWrite, 0, maxStall},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				near, far := net.Pipe()
				go func() {
					for range c.take / maxWrite {
						time.Sleep(time.Second)
						_, _ = io.CopyN(io.Discard, far, maxWrite)
					}
					if c.take == c.size {
						_, _ = far.Write([]byte{1})
					}
				}()
				took, err := call(Follow(near), c.deadline, c.size)
				if c.failsAfter == 0 {
					require.NoError(t, err)
					return
				}
				require.ErrorIs(t, err, os.ErrDeadlineExceeded)
				require.Equal(t, c.failsAfter, took)
			})
		})
	}
}

// The kernel accepts the whole message at once, delivers a part of it in a minute, and then no more.
func TestTheKernelsQueueCountsAsProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		go func() { _, _ = io.Copy(io.Discard, far) }()
		began := time.Now()
		var closed atomic.Bool
		c := &conn{Conn: near, unacknowledged: func() int {
			if closed.Load() {
				return 0
			}
			return 100 - min(int(time.Since(began).Seconds()), 60)
		}}
		took, err := call(c, timeout, maxWrite)
		require.ErrorIs(t, err, os.ErrDeadlineExceeded)
		require.Equal(t, time.Minute+timeout, took)
		closed.Store(true)
		require.NoError(t, c.Close())
	})
}

func TestTheQueueOfASocketIsRead(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux reports it")
	}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer ln.Close()
	c, err := net.Dial("tcp", ln.Addr().String())
	require.NoError(t, err)
	queued := sendQueue(c)
	require.Zero(t, queued())
	go func() { _, _ = c.Write(make([]byte, 16<<20)) }()
	require.True(t, testwait.Poll(testwait.Timeout, func() bool { return queued() > 0 }))
	require.NoError(t, c.Close())
	require.Zero(t, queued())
}
