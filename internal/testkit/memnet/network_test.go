// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package memnet

import (
	"fmt"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
)

func TestAServerLearnsWhichAddressWasDialed(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := Use(t)
		ln, err := n.Listen("tcp", ":0")
		require.NoError(t, err)
		go func() {
			if c, err := ln.Accept(); err == nil {
				fmt.Fprint(c, c.LocalAddr())
				_ = c.Close()
			}
		}()
		address := fmt.Sprint("127.1.0.7:", ln.Addr().(*net.TCPAddr).Port)
		c, err := n.DialContext(t.Context(), "tcp", address)
		require.NoError(t, err)
		defer c.Close()
		said, err := io.ReadAll(c)
		require.NoError(t, err)
		require.Equal(t, address, string(said))
	})
}

func TestAPortIsTakenUntilItsListenerCloses(t *testing.T) {
	n := Use(t)
	ln, err := n.Listen("tcp", "127.0.0.1:80")
	require.NoError(t, err)
	_, err = n.Listen("tcp", "localhost:80")
	require.ErrorIs(t, err, syscall.EADDRINUSE)
	require.NoError(t, ln.Close())
	_, err = n.DialContext(t.Context(), "tcp", "127.0.0.1:80")
	require.ErrorIs(t, err, syscall.ECONNREFUSED)
	_, err = n.Listen("tcp", "127.0.0.1:80")
	require.NoError(t, err)
	_, err = n.DialContext(t.Context(), "tcp", "127.0.0.2:80")
	require.ErrorIs(t, err, syscall.ECONNREFUSED, "the listener has another address")
}

func TestASocketReceivesUntilItsDeadline(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := Use(t)
		a, b, room := n.ListenUDP(), n.ListenUDP(), make([]byte, 8)
		require.NoError(t, b.SetReadDeadline(time.Now().Add(time.Hour)))
		_, err := a.WriteToUDPAddrPort([]byte("ping"), b.LocalAddr())
		require.NoError(t, err)
		size, from, err := b.ReadFromUDPAddrPort(room)
		require.NoError(t, err)
		require.Equal(t, []any{"ping", a.LocalAddr()}, []any{string(room[:size]), from})
		_, _, err = b.ReadFromUDPAddrPort(room)
		require.ErrorIs(t, err, os.ErrDeadlineExceeded)
	})
}
