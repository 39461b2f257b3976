// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import (
	"math"
	"net/netip"
	"sync"

	"github.com/valyala/fasthttp"
)

// budget counts the bytes that requests and responses hold.
type budget struct {
	mu   sync.Mutex // guards the fields below
	held int64
	of   map[netip.Addr]int64
}

// add reserves n more bytes for an address, or releases them if n is negative. It reserves none if the sum would exceed most, or the
// address would hold more than half of that.
func (b *budget) add(from netip.Addr, n, most int64) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.held+n > most || from.IsValid() && b.of[from]+n > most/2 {
		return false
	}
	b.held += n
	if b.of[from] += n; b.of[from] == 0 {
		delete(b.of, from)
	}
	return true
}

func (b *budget) total() int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.held
}

// hold reserves n bytes of the budget until the response is sent.
func (c *Conn) hold(n int64) bool {
	return c == nil || n <= 0 || c.holdWithin(n, c.gate.Limits().HeldBytes)
}

func (c *Conn) holdWithin(n, most int64) bool {
	ok := c.gate.budget.add(c.from, n, most)
	if ok {
		c.held.Add(n)
	}
	return ok
}

// HoldResponse charges the response to the budget until it is sent. If there is no room, a read is refused, but a completed change
// must still get its response.
func (c *Conn) HoldResponse(ctx *fasthttp.RequestCtx) error {
	if c == nil || ctx.Response.IsBodyStream() { // a stream is generated as the client reads it
		return nil
	}
	n := int64(len(ctx.Response.Body())) - freeBytes
	if n > 0 && !ctx.IsGet() && !ctx.IsHead() {
		c.holdWithin(n, math.MaxInt64)
	} else if !c.hold(n) {
		return errNoRoom
	}
	return nil
}

// HoldMessage charges one message of a stream to the budget until Release, or reports that there is no room yet. A message counts
// for no more than one address may hold, so that any message can be sent in the end.
func (c *Conn) HoldMessage(size int) bool {
	return c == nil || c.hold(min(int64(size)-freeBytes, c.gate.Limits().HeldBytes/2))
}

// Release returns all bytes that the connection holds to the budget.
func (c *Conn) Release() {
	if c == nil {
		return
	}
	if n := c.held.Swap(0); n > 0 {
		c.gate.budget.add(c.from, -n, math.MaxInt64)
	}
}
