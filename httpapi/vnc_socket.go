// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"errors"
	"io"
	"net"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	"ferrite/node"
)

// vncCheckEvery is how often an open graphical console rereads its node and checks its token.
const vncCheckEvery = 250 * time.Millisecond

// vncSocket presents a WebSocket to a driver as the byte stream that RFB expects.
type vncSocket struct {
	s        *Server
	token    string
	readOnly bool
	greeting []byte // the HTTP response header
	node     atomic.Pointer[node.Node]

	frames    wsutil.Reader
	inMessage bool // frames has unread payload

	writing sync.Mutex
	conn    net.Conn
}

func (v *vncSocket) serve(buffered net.Conn) {
	defer func() {
		if p := recover(); p != nil {
			v.s.cfg.Logger.Error("panic in a graphical console", "panic", p, "stack", string(debug.Stack()))
		}
	}()
	if v.send(v.greeting) != nil {
		return
	}
	ctx, cancel := context.WithCancel(v.s.life)
	defer cancel()
	go v.supervise(ctx)
	go v.keepAlive(ctx)
	v.frames = wsutil.Reader{Source: buffered, State: ws.StateServerSide, OnIntermediate: v.control}
	n := v.node.Load()
	err := v.s.cfg.Screen(n).ServeScreen(v, v.node.Load, v.readOnly)
	v.s.cfg.Logger.Debug("graphical console closed", "node", n.UUID, "reason", err)
}

// supervise closes the socket once its token is invalid. It sends nothing before, so a stalled viewer cannot delay it.
func (v *vncSocket) supervise(ctx context.Context) {
	defer func() { _ = v.Close() }()
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(vncCheckEvery):
		}
		n, _ := v.s.checkVNCToken(v.node.Load().UUID, v.token)
		if n == nil {
			return
		}
		v.node.Store(n)
	}
}

// keepAlive stops proxies from closing the connection of an unchanging screen.
func (v *vncSocket) keepAlive(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(heartbeatEvery):
			_ = v.send(ws.CompiledPing) // the reader notices a broken connection
		}
	}
}

// Read returns the payload of data frames, whatever their boundaries.
func (v *vncSocket) Read(b []byte) (int, error) {
	for !v.inMessage {
		h, err := v.frames.NextFrame()
		if err == nil && h.OpCode.IsControl() {
			err = v.control(h, &v.frames)
		}
		if err != nil {
			return 0, err
		}
		v.inMessage = h.OpCode.IsData()
	}
	n, err := v.frames.Read(b)
	if errors.Is(err, io.EOF) { // of this message only
		v.inMessage, err = false, nil
	}
	return n, err
}

func (v *vncSocket) control(h ws.Header, payload io.Reader) error {
	b, err := io.ReadAll(payload)
	if h.OpCode == ws.OpClose {
		return io.EOF
	}
	if err == nil && h.OpCode == ws.OpPing {
		return v.send(ws.MustCompileFrame(ws.NewPongFrame(b)))
	}
	return err
}

// Write sends one binary frame.
func (v *vncSocket) Write(b []byte) (int, error) {
	if err := v.send(ws.MustCompileFrame(ws.NewBinaryFrame(b))); err != nil {
		return 0, err
	}
	return len(b), nil
}

// Close ends blocked reads and writes.
func (v *vncSocket) Close() error { return v.conn.Close() }

func (v *vncSocket) send(frame []byte) error {
	v.writing.Lock()
	defer v.writing.Unlock()
	_ = v.conn.SetWriteDeadline(time.Now().Add(v.s.gate.Limits().WriteTimeout)) // Write reports a closed connection
	_, err := v.conn.Write(frame)
	return err
}
