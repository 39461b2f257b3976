// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bufio"
	"io"
	"net"
	"net/http"
)

// minParts is the shortest page for which the saved copy outweighs a separate write of the header.
const minParts = 32

// mayWritev reports whether the answer can go to the socket in parts (ADR 39). An answer without a tag must be hashed in one piece.
func (r *request) mayWritev(parts int) bool {
	return parts >= minParts && r.conn != nil && !r.conn.gate.secure && r.validator.tag != ""
}

// jsonParts answers 200 with a body of immutable parts.
func (r *request) jsonParts(parts [][]byte) {
	r.json(http.StatusOK, r.buffer())
	r.parts = parts
}

// sendParts hands the parts to fasthttp unless the status has changed since. They count against Limits.HeldBytes, because a
// slow client keeps them alive after the cache has replaced them.
func (r *request) sendParts() {
	parts, size := r.parts, 0
	if r.parts = nil; parts == nil || r.ctx.Response.StatusCode() != http.StatusOK {
		return
	}
	for _, p := range parts {
		size += len(p)
	}
	if !r.conn.hold(int64(size) - freeBytes) {
		r.fail(errNoRoom)
		return
	}
	r.ctx.SetBodyStream(&writevBody{parts, r.conn}, size)
}

// writevBody is a response body that bypasses the connection's write buffer.
type writevBody struct {
	net.Buffers
	conn *conn
}

// SupportsBodyWriteTo implements fasthttp.BodyWriterTo.
func (*writevBody) SupportsBodyWriteTo() bool { return true }

// WriteTo implements io.WriterTo.
func (b *writevBody) WriteTo(w io.Writer) (int64, error) {
	if buffered, ok := w.(*bufio.Writer); ok {
		if err := buffered.Flush(); err != nil {
			return 0, err
		}
		w = b.conn.Conn
	}
	n, err := b.Buffers.WriteTo(w)
	if err != nil {
		b.conn.deaf.Store(true)
	}
	return n, err
}
