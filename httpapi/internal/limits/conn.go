// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import (
	"container/list"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"ferrite/internal/errcode"
)

// Conn is a client's connection. A nil Conn stands for a request that no Gate accepted, and has no budget.
type Conn struct {
	net.Conn
	rw   io.ReadWriter // the same socket with cheaper calls
	gate *Gate
	from netip.Addr // zero if the client is not on TCP; it then counts in the total only

	held     atomic.Int64 // bytes of the budget
	unread   atomic.Bool  // the client may still be sending an unread body
	stalled  atomic.Bool  // the client did not read a response
	awaiting atomic.Int64 // when the read or write under way began, in nanoseconds after gate.made; 0 = none
	started  bool         // the first bytes have been read

	idle   *list.Element // in gate.waiting; guarded by gate.mu
	closed bool          // guarded by gate.mu
}

// ConnOf unwraps a connection that fasthttp passes to a handler. It returns nil if no Gate accepted the connection.
func ConnOf(nc net.Conn) *Conn {
	if t, ok := nc.(*tls.Conn); ok {
		nc = t.NetConn()
	}
	c, _ := nc.(*Conn)
	return c
}

// Begin marks the connection as busy once a request's header has arrived.
func (c *Conn) Begin() {
	if c != nil {
		c.gate.mu.Lock()
		defer c.gate.mu.Unlock()
		c.gate.markBusyLocked(c)
	}
}

// plainOnTLS is the response to plain HTTP on a TLS port. Without it the connection would just close.
const plainOnTLS = "This port speaks https, and was asked by http: write https:// in the address of the API."

// Read detects plain HTTP on a TLS port by the first bytes: a request starts with a letter, a TLS record does not.
func (c *Conn) Read(p []byte) (int, error) {
	c.awaitClient()
	n, err := c.rw.Read(p)
	c.clientServed()
	if c.started || n == 0 {
		return n, err
	}
	c.started = true
	if c.gate.tls == nil || p[0] < 'A' || p[0] > 'Z' {
		return n, err
	}
	_ = c.SetWriteDeadline(time.Now().Add(refuseTime))
	_, _ = c.Write(closingResponse(http.StatusBadRequest, errcode.InvalidRequest, plainOnTLS, ""))
	c.unread.Store(true)
	return 0, io.EOF
}

// Write records whether the client has stopped reading.
func (c *Conn) Write(p []byte) (written int, err error) {
	defer c.clientServed()
	for written < len(p) {
		c.awaitClient()
		n, err := c.rw.Write(p[written:min(written+writePiece, len(p))])
		written += n
		if err != nil {
			c.stalled.Store(true)
			return written, err
		}
	}
	return written, nil
}

// Close releases the connection's resources. It is called by the connection's goroutine.
func (c *Conn) Close() error {
	if c.stalled.Load() { // the kernel need not buffer data that the client does not read
		if l, ok := c.Conn.(interface{ SetLinger(sec int) error }); ok {
			_ = l.SetLinger(0)
		}
	} else if c.unread.Swap(false) {
		discard(c.Conn, discardTime)
	}
	c.Release()
	c.gate.mu.Lock()
	c.gate.removeLocked(c)
	c.gate.mu.Unlock()
	return c.Conn.Close()
}

// MayWritev reports whether a response of so many parts is worth sending without a copy, and the socket allows it (ADR 39).
func (c *Conn) MayWritev(parts int) bool {
	const minParts = 32 // the shortest page for which the saved copy outweighs a separate write of the header
	return parts >= minParts && c != nil && c.gate.tls == nil
}

// SendParts makes immutable parts the body of a response. They count against Limits.HeldBytes, because a slow client keeps them
// alive after the cache has replaced them. Nobody may read the body afterwards, because that would send it.
func (c *Conn) SendParts(ctx *fasthttp.RequestCtx, parts [][]byte) error {
	size := 0
	for _, p := range parts {
		size += len(p)
	}
	if !c.hold(int64(size) - freeBytes) {
		return errNoRoom
	}

	ctx.Response.ImmediateHeaderFlush = true // the write buffer must be empty before the parts pass it
	ctx.SetBodyStream(&writevBody{parts, c}, size)
	return nil
}

// writevBody is a response body that bypasses the connection's write buffer.
type writevBody struct {
	net.Buffers
	to *Conn
}

// SupportsBodyWriteTo implements fasthttp.BodyWriterTo.
func (*writevBody) SupportsBodyWriteTo() bool { return true }

// WriteTo sends the parts to the socket, and not to fasthttp's writer, which would copy them.
func (b *writevBody) WriteTo(io.Writer) (written int64, err error) {
	defer b.to.clientServed()
	for len(b.Buffers) > 0 {
		piece := b.nextPiece()
		b.to.awaitClient()
		n, err := piece.WriteTo(b.to.Conn)
		written += n
		if err != nil {
			b.to.stalled.Store(true)
			return written, err
		}
	}
	return written, nil
}

// nextPiece removes the first parts, up to about writePiece bytes.
func (b *writevBody) nextPiece() net.Buffers {
	end := 0
	for size := 0; end < len(b.Buffers) && size < writePiece; end++ {
		size += len(b.Buffers[end])
	}
	piece := b.Buffers[:end]
	b.Buffers = b.Buffers[end:]
	return piece
}
