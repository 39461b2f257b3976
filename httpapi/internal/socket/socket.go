// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package socket

import (
	"bytes"
	"io"
	"log/slog"
	"net"
	"runtime/debug"
	"sync"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"
	"github.com/valyala/fasthttp"

	"ferrite/node/inventory/wire"
)

// These times apply to every kind of connection.
const (
	HeartbeatEvery = 15 * time.Second // proxies close connections that are silent for 30 or 60 s
	FarewellTime   = time.Second      // for the last frame of a connection
)

// privateCloseCodes is where the close codes of applications begin: HTTP's 410 becomes 4410.
const privateCloseCodes = 4000

// Conn is a connection that a handler takes over from the HTTP server.
type Conn struct {
	net.Conn
	WebSocket bool // else it carries server-sent events
	Chunked   bool // those must be sent in HTTP's chunks, without which some clients wait for a full buffer

	greeting []byte // the HTTP response header
	timeout  func() time.Duration
	writing  sync.Mutex
}

// Wanted reports whether a request asks for a WebSocket.
func Wanted(h *fasthttp.RequestHeader) bool {
	return bytes.EqualFold(h.Peek("Upgrade"), []byte("websocket"))
}

// Open prepares a WebSocket if the request asks for one, and else an event stream. It sends nothing yet. timeout bounds each write.
func Open(ctx *fasthttp.RequestCtx, requestID string, timeout func() time.Duration) (*Conn, error) {
	c := &Conn{Conn: ctx.Conn(), WebSocket: Wanted(&ctx.Request.Header), timeout: timeout}
	headers := "Openstack-Request-Id: " + requestID + "\r\n"
	if !c.WebSocket {
		c.Chunked = ctx.Request.Header.IsHTTP11()
		if c.Chunked {
			headers += "Transfer-Encoding: chunked\r\n"
		}
		c.greeting = []byte("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nCache-Control: no-store\r\n" +
			"X-Accel-Buffering: no\r\nConnection: close\r\n" + headers + "\r\n")
		return c, nil
	}
	var answer bytes.Buffer
	isBinary := func(name []byte) bool { return string(name) == "binary" } // older VNC clients insist on this subprotocol
	_, err := ws.Upgrader{Protocol: isBinary, Header: ws.HandshakeHeaderString(headers)}.Upgrade(struct {
		io.Reader
		io.Writer
	}{bytes.NewReader(ctx.Request.Header.Header()), &answer})
	c.greeting = answer.Bytes()
	return c, err
}

// Hijack answers the request once its handler has returned, and runs serve with the client's input. It calls release in the end, even
// if serve never ran.
func (c *Conn) Hijack(ctx *fasthttp.RequestCtx, release func(), serve func(in io.Reader)) {
	dropped := time.AfterFunc(c.timeout()+time.Minute, release) // fasthttp silently drops the hijack when the connection breaks first
	ctx.HijackSetNoResponse(true)
	ctx.Hijack(func(buffered net.Conn) {
		if !dropped.Stop() {
			return
		}
		defer release()
		if _, err := c.Write(c.greeting); err == nil {
			serve(buffered)
		}
	})
}

// Write sends whole frames.
func (c *Conn) Write(frames []byte) (int, error) {
	c.writing.Lock()
	defer c.writing.Unlock()
	return c.writeLocked(frames)
}

// SharedFrame is an immutable frame that many connections send.
type SharedFrame struct {
	Bytes []byte
	file  frameFile
}

// WriteShared sends a frame, without a copy where that is worthwhile.
func (c *Conn) WriteShared(f *SharedFrame) error {
	c.writing.Lock()
	defer c.writing.Unlock()
	_, err := c.writeLocked(f.Bytes[f.file.send(c.Conn, f.Bytes):])
	return err
}

func (c *Conn) writeLocked(frames []byte) (int, error) {
	if len(frames) == 0 {
		return 0, nil
	}
	if err := c.SetWriteDeadline(time.Now().Add(c.timeout())); err != nil {
		return 0, err
	}
	return c.Conn.Write(frames)
}

func (c *Conn) frameReader(in io.Reader) *wsutil.Reader {
	return &wsutil.Reader{Source: in, State: ws.StateServerSide, OnIntermediate: c.control}
}

// nextData advances to the next data frame, and answers the control frames before it.
func (c *Conn) nextData(frames *wsutil.Reader) (ws.OpCode, error) {
	for {
		h, err := frames.NextFrame()
		if err != nil || h.OpCode.IsData() {
			return h.OpCode, err
		}
		if err := c.control(h, frames); err != nil {
			return 0, err
		}
	}
}

func (c *Conn) control(h ws.Header, payload io.Reader) error {
	b, err := io.ReadAll(payload)
	if h.OpCode == ws.OpClose {
		return io.EOF
	}
	if err == nil && h.OpCode == ws.OpPing {
		_, err = c.Write(ws.MustCompileFrame(ws.NewPongFrame(b)))
	}
	return err
}

// CloseFrame ends a WebSocket with the status of a failure, or with code if that is nil.
func CloseFrame(code ws.StatusCode, failure *wire.Refusal) []byte {
	if failure != nil {
		code = ws.StatusCode(privateCloseCodes + failure.Status)
	}
	return ws.MustCompileFrame(ws.NewCloseFrame(ws.NewCloseFrameBody(code, "")))
}

// Recover logs a panic instead of ending the process. It must be deferred directly.
func Recover(log *slog.Logger, message string, args ...any) {
	if p := recover(); p != nil {
		log.Error(message, append(args, "panic", p, "stack", string(debug.Stack()))...)
	}
}
