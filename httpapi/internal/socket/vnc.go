// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package socket

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	"ferrite/bmc"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// vncCheckEvery is how often an open graphical console rereads its node and checks its token.
const vncCheckEvery = 250 * time.Millisecond

// VNC presents a WebSocket to a driver as the byte stream that RFB expects.
type VNC struct {
	Conn     *Conn
	Screen   func(*node.Node) bmc.Screen
	ReadOnly bool
	Check    func() *node.Node // returns the node that the connection's token opens now, or nil
	Log      *slog.Logger

	node      atomic.Pointer[node.Node]
	frames    *wsutil.Reader
	inMessage bool // frames has unread payload
}

// Serve shows a node's screen until the client leaves, the token becomes invalid or ctx is done.
func (v *VNC) Serve(ctx context.Context, n *node.Node, in io.Reader) {
	defer Recover(v.Log, "panic in a graphical console")
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	v.node.Store(n)
	v.frames = v.Conn.frameReader(in)
	go v.supervise(ctx)
	go v.keepAlive(ctx)
	err := v.Screen(n).ServeScreen(v, v.node.Load, v.ReadOnly)
	v.Log.Debug("graphical console closed", "node", n.UUID, "reason", err)
}

// supervise closes the socket once its token is invalid. It sends nothing before, so a stalled viewer cannot delay it.
func (v *VNC) supervise(ctx context.Context) {
	defer func() { _ = v.Close() }()
	for ctxtime.Sleep(ctx, vncCheckEvery) {
		n := v.Check()
		if n == nil {
			return
		}
		v.node.Store(n)
	}
}

// keepAlive stops proxies from closing the connection of an unchanging screen.
func (v *VNC) keepAlive(ctx context.Context) {
	for ctxtime.Sleep(ctx, HeartbeatEvery) {
		_, _ = v.Conn.Write(ws.CompiledPing) // the reader notices a broken connection
	}
}

// Read returns the payload of data frames, whatever their boundaries.
func (v *VNC) Read(b []byte) (int, error) {
	if !v.inMessage {
		if _, err := v.Conn.nextData(v.frames); err != nil {
			return 0, err
		}
		v.inMessage = true
	}
	n, err := v.frames.Read(b)
	if errors.Is(err, io.EOF) { // of this message only
		v.inMessage, err = false, nil
	}
	return n, err
}

// Write sends one binary frame.
func (v *VNC) Write(b []byte) (int, error) {
	if _, err := v.Conn.Write(ws.MustCompileFrame(ws.NewBinaryFrame(b))); err != nil {
		return 0, err
	}
	return len(b), nil
}

// Close ends blocked reads and writes.
func (v *VNC) Close() error { return v.Conn.Close() }
