// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package socket

import (
	"context"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/console/stream"
	"ferrite/node/inventory/wire"
)

// endlessViewer always has output, and counts the bytes that were taken from it.
type endlessViewer struct {
	stream.Viewer
	taken atomic.Int64
}

func (v *endlessViewer) Next(ctx context.Context) ([]stream.Event, error) {
	v.taken.Add(4096)
	return []stream.Event{{Type: stream.OutputEvent, Data: make([]byte, 4096)}}, ctx.Err()
}

func TestASlowViewersBacklogStaysInTheHub(t *testing.T) {
	t.Parallel()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer ln.Close()
	slow, err := net.Dial("tcp", ln.Addr().String())
	require.NoError(t, err)
	defer slow.Close()
	require.NoError(t, slow.(*net.TCPConn).SetReadBuffer(64<<10))
	accepted, err := ln.Accept()
	require.NoError(t, err)

	viewer := new(endlessViewer)
	console := &Console{Conn: &Conn{Conn: accepted}, Viewer: viewer, Reauthorize: func() *wire.Refusal { return nil }}
	go console.Serve(t.Context(), accepted)
	for read := int64(0); read < 256<<10; time.Sleep(10 * time.Millisecond) {
		n, err := io.CopyN(io.Discard, slow, 16<<10)
		require.NoError(t, err)
		read += n
		require.Less(t, viewer.taken.Load()-read, int64(512<<10), "bytes queued in the kernel")
	}
}
