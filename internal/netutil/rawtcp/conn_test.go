// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rawtcp_test

import (
	"bytes"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/netutil/rawtcp"
)

func pair(t *testing.T) (near, far *net.TCPConn) {
	t.Helper()
	ln, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	defer func() { _ = ln.Close() }()
	near, err = net.DialTCP("tcp", nil, ln.Addr().(*net.TCPAddr))
	require.NoError(t, err)
	far, err = ln.AcceptTCP()
	require.NoError(t, err)
	t.Cleanup(func() { _, _ = near.Close(), far.Close() })
	return near, far
}

func TestBytesArriveInOrderThroughAFullSocket(t *testing.T) {
	near, far := pair(t)
	require.NoError(t, near.SetWriteBuffer(4096)) // forces partial writes
	sent := make([]byte, 1<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(sent)
	go func() {
		c := rawtcp.Wrap(near)
		defer func() { _ = c.Close() }()
		for part := range slices.Chunk(sent, 60_001) {
			n, err := c.Write(part)
			assert.NoError(t, err)
			assert.Equal(t, len(part), n)
		}
	}()
	got, err := io.ReadAll(rawtcp.Wrap(far))
	require.NoError(t, err)
	require.True(t, bytes.Equal(sent, got))
}

func TestErrorsAreThoseOfPackageNet(t *testing.T) {
	near, far := pair(t)
	c, p := rawtcp.Wrap(near), make([]byte, 1)
	same := func(want error, ours, theirs func([]byte) (int, error)) {
		t.Helper()
		_, got := ours(p)
		_, plain := theirs(p)
		require.ErrorIs(t, got, want)
		require.Equal(t, plain, got)
	}
	require.NoError(t, c.SetDeadline(time.Now().Add(10*time.Millisecond)))
	same(os.ErrDeadlineExceeded, c.Read, near.Read)
	same(os.ErrDeadlineExceeded, c.Write, near.Write)

	require.NoError(t, c.SetDeadline(time.Time{}))
	require.NoError(t, far.SetLinger(0))
	require.NoError(t, far.Close())
	_, err := c.Read(p)
	require.ErrorIs(t, err, syscall.ECONNRESET)
	same(io.EOF, c.Read, near.Read)
	same(syscall.EPIPE, c.Write, near.Write)

	require.NoError(t, c.Close())
	same(net.ErrClosed, c.Read, near.Read)
}
