// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	"ferrite/console/stream"
	"ferrite/httpapi/internal/limits"
	"ferrite/httpapi/wire"
	"ferrite/node"
)

const (
	maxConsoleMessage = 64 << 10
	consoleCheckEvery = 5 * time.Second // credentials are checked and a ping is sent
	consoleStall      = time.Minute     // a socket that takes nothing for this long is closed
)

// consoleSocket connects a WebSocket to a viewer.
type consoleSocket struct {
	s           *Server
	viewer      stream.Viewer
	steal       bool
	reauthorize func() *wire.Refusal
	end         context.CancelCauseFunc // a *wire.Refusal as the cause is sent to the client

	pinging atomic.Bool
	writing sync.Mutex
	conn    net.Conn
}

func (r *request) startConsoleSocket(n *node.Node, a stream.Attachment) error {
	_, greeting, err := r.chooseFraming()
	if err != nil {
		return err
	}
	s, project := r.s, r.who.Project
	if err := s.pacer.join(project); err != nil { // viewers share the connections of watches
		return err
	}
	c := &consoleSocket{s: s, conn: r.ctx.Conn(), steal: a.Mode == stream.Steal, reauthorize: r.reauthorizer(n)}
	if c.viewer, err = s.cfg.Consoles.Attach(a); err != nil {
		s.pacer.leave(project)
		return err
	}
	r.auditLine("node", n.UUID, "request_id", r.id, "action", "console attach", "mode", a.Mode)
	release := func() { c.viewer.Close(); s.pacer.leave(project) }
	dropped := time.AfterFunc(s.gate.Limits().WriteTimeout+time.Minute, release) // see Server.hijack
	r.ctx.HijackSetNoResponse(true)
	r.ctx.Hijack(func(buffered net.Conn) {
		if dropped.Stop() {
			defer release()
			c.serve(greeting, buffered)
		}
	})
	return nil
}

func (c *consoleSocket) serve(greeting []byte, in io.Reader) {
	var ctx context.Context
	ctx, c.end = context.WithCancelCause(c.s.life)
	limitSendBuffer(c.conn)
	c.write(greeting)
	var loops sync.WaitGroup
	loops.Go(func() { c.run(func() error { return c.receive(ctx, in) }) })
	loops.Go(func() { c.run(func() error { return c.transmit(ctx) }) })
	c.run(func() error { return c.supervise(ctx) })

	time.AfterFunc(farewellTime, func() { _ = c.conn.Close() }) // ends a blocked write
	code := ws.StatusGoingAway
	if failure, ok := errors.AsType[*wire.Refusal](context.Cause(ctx)); ok {
		c.write(textFrame(map[string]any{"type": "error", "error": map[string]any{"code": failure.Status, "message": failure.Text}}))
		code = ws.StatusCode(privateCloseCodes + failure.Status) //nolint:gosec // an HTTP status
	}
	c.write(ws.MustCompileFrame(ws.NewCloseFrame(ws.NewCloseFrameBody(code, ""))))
	loops.Wait() // fasthttp reuses the buffer
}

// limitSendBuffer applies stream.SendBuffer to a connection of the API.
func limitSendBuffer(nc net.Conn) {
	if c := limits.ConnOf(nc); c != nil {
		nc = c.Conn
	}
	if tcp, ok := nc.(*net.TCPConn); ok {
		_ = tcp.SetWriteBuffer(stream.SendBuffer) // Write reports a closed connection
	}
}

// run ends the socket when a loop returns or panics.
func (c *consoleSocket) run(loop func() error) {
	defer func() {
		if p := recover(); p != nil {
			c.s.cfg.Logger.Error("panic in a console socket", "panic", p, "stack", string(debug.Stack()))
			c.end(nil)
		}
	}()
	c.end(loop())
}

func (c *consoleSocket) supervise(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(consoleCheckEvery):
		}
		if failure := c.reauthorize(); failure != nil {
			return failure
		}
		if c.pinging.CompareAndSwap(false, true) { // a client that does not read must not delay the next check
			go func() {
				defer c.pinging.Store(false)
				c.write(ws.CompiledPing)
			}()
		}
	}
}

func (c *consoleSocket) transmit(ctx context.Context) error {
	for {
		events, err := c.viewer.Next(ctx)
		if err != nil {
			return err
		}
		var frames []byte
		for _, e := range events {
			if e.Type == stream.OutputEvent {
				frames = append(frames, ws.MustCompileFrame(ws.NewBinaryFrame(e.Data))...)
			} else {
				frames = append(frames, textFrame(e)...)
			}
		}
		c.write(frames)
	}
}

func (c *consoleSocket) receive(ctx context.Context, in io.Reader) error {
	var refused stream.Event
	send := func(command stream.Command) {
		err := c.viewer.Send(ctx, command)
		if err != nil && (err.Error() != refused.Text || time.Since(refused.Time) > consoleCheckEvery) { // not once for each key
			refused = stream.Event{Type: stream.MarkerEvent, Time: time.Now().UTC(), Text: err.Error(), InputLost: command.Type == stream.InputCommand}
			c.write(textFrame(refused))
		}
	}
	if c.steal {
		send(stream.Command{Type: stream.ModeCommand, Mode: stream.Steal})
	}
	frames := &wsutil.Reader{Source: in, State: ws.StateServerSide, OnIntermediate: c.control}
	for {
		op, data, err := c.nextMessage(frames)
		var command stream.Command
		switch {
		case err != nil || ctx.Err() != nil:
			return err
		case len(data) > maxConsoleMessage:
			return &wire.Refusal{Status: http.StatusRequestEntityTooLarge, Text: "A message to a console may have 64 KB: send it in pieces."}
		case op == ws.OpBinary:
			command = stream.Command{Type: stream.InputCommand, Data: data}
		case json.Unmarshal(data, &command) != nil:
			return &wire.Refusal{Status: http.StatusBadRequest, Text: `A text frame must be a command like {"type":"break"}: send input in binary frames.`}
		}
		send(command)
	}
}

func (c *consoleSocket) nextMessage(frames *wsutil.Reader) (op ws.OpCode, data []byte, err error) {
	h, err := frames.NextFrame()
	for ; err == nil && h.OpCode.IsControl(); h, err = frames.NextFrame() {
		if err := c.control(h, frames); err != nil {
			return 0, nil, err
		}
	}
	if err == nil {
		data, err = io.ReadAll(io.LimitReader(frames, maxConsoleMessage+1))
	}
	return h.OpCode, data, err
}

func (c *consoleSocket) control(h ws.Header, payload io.Reader) error {
	b, err := io.ReadAll(payload)
	if h.OpCode == ws.OpClose {
		return io.EOF
	}
	if h.OpCode == ws.OpPing {
		c.write(ws.MustCompileFrame(ws.NewPongFrame(b)))
	}
	return err
}

// write sends whole frames, or ends the socket.
func (c *consoleSocket) write(frames []byte) {
	c.writing.Lock()
	defer c.writing.Unlock()
	_ = c.conn.SetWriteDeadline(time.Now().Add(consoleStall)) // Write reports a closed connection
	if _, err := c.conn.Write(frames); err != nil {
		c.end(err)
	}
}

func textFrame(v any) []byte {
	b, _ := json.Marshal(v) // events and errors always encode
	return ws.MustCompileFrame(ws.NewTextFrame(b))
}
