// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package socket

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	"ferrite/console/stream"
	"ferrite/httpapi/internal/limits"
	"ferrite/internal/errcode"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node/inventory/wire"
)

const (
	maxConsoleMessage = 64 << 10
	consoleCheckEvery = 5 * time.Second // credentials are checked and a ping is sent
	consoleStall      = time.Minute     // a socket that takes nothing for this long is closed
)

// Console connects a WebSocket to a viewer of a serial console.
type Console struct {
	Conn        *Conn
	Viewer      stream.Viewer
	Steal       bool                 // the viewer begins by taking the right to write
	Reauthorize func() *wire.Refusal // returns why the connection must end, or nil
	Revoked     func() *wire.Refusal // the same, but so cheap that it runs before all input and output; may be nil
	Log         *slog.Logger

	end     context.CancelCauseFunc // a *wire.Refusal as the cause is sent to the client
	pinging atomic.Bool
}

// Serve runs until the client leaves, the viewer ends or ctx is done.
func (c *Console) Serve(ctx context.Context, in io.Reader) {
	ctx, c.end = context.WithCancelCause(ctx)
	c.Conn.timeout = func() time.Duration { return consoleStall }
	limitSendBuffer(c.Conn.Conn)
	var loops sync.WaitGroup
	loops.Go(func() { c.run(func() error { return c.receive(ctx, in) }) })
	loops.Go(func() { c.run(func() error { return c.transmit(ctx) }) })
	c.run(func() error { return c.supervise(ctx) })

	time.AfterFunc(FarewellTime, func() { _ = c.Conn.Close() }) // ends a blocked write
	failure, failed := errors.AsType[*wire.Refusal](context.Cause(ctx))
	if failed {
		c.write(textFrame(map[string]any{"type": "error", "error": map[string]any{
			"code": failure.Status, "message": failure.Text,
			"error_code": failure.ErrorCode(), "retry": errcode.RetryOf(failure.ErrorCode()),
		}}))
	}
	c.write(CloseFrame(ws.StatusGoingAway, failure))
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
func (c *Console) run(loop func() error) {
	defer c.end(nil)
	defer Recover(c.Log, "panic in a console socket")
	c.end(loop())
}

func (c *Console) supervise(ctx context.Context) error {
	for ctxtime.Sleep(ctx, consoleCheckEvery) {
		if failure := c.Reauthorize(); failure != nil {
			return failure
		}
		if c.pinging.CompareAndSwap(false, true) { // a client that does not read must not delay the next check
			go func() {
				defer c.pinging.Store(false)
				c.write(ws.CompiledPing)
			}()
		}
	}
	return nil
}

func (c *Console) checkRevoked() error {
	if c.Revoked != nil {
		if failure := c.Revoked(); failure != nil {
			return failure
		}
	}
	return nil
}

func (c *Console) transmit(ctx context.Context) error {
	for {
		events, err := c.Viewer.Next(ctx)
		if err := cmp.Or(err, c.checkRevoked()); err != nil {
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

func (c *Console) receive(ctx context.Context, in io.Reader) error {
	var refused stream.Event
	send := func(command stream.Command) {
		err := c.Viewer.Send(ctx, command)
		if err != nil && (err.Error() != refused.Text || time.Since(refused.Time) > consoleCheckEvery) { // not once for each key
			refused = stream.Event{Type: stream.MarkerEvent, Time: time.Now().UTC(), Text: err.Error(), InputLost: command.Type == stream.InputCommand}
			c.write(textFrame(refused))
		}
	}
	if c.Steal {
		send(stream.Command{Type: stream.ModeCommand, Mode: stream.Steal})
	}
	frames := c.Conn.frameReader(in)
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
		if err := c.checkRevoked(); err != nil {
			return err
		}
		send(command)
	}
}

func (c *Console) nextMessage(frames *wsutil.Reader) (op ws.OpCode, data []byte, err error) {
	if op, err = c.Conn.nextData(frames); err == nil {
		data, err = io.ReadAll(io.LimitReader(frames, maxConsoleMessage+1))
	}
	return op, data, err
}

// write sends whole frames, or ends the socket.
func (c *Console) write(frames []byte) {
	if _, err := c.Conn.Write(frames); err != nil {
		c.end(err)
	}
}

func textFrame(v any) []byte {
	b, _ := json.Marshal(v) // events and errors always encode
	return ws.MustCompileFrame(ws.NewTextFrame(b))
}
