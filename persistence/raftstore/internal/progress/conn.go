// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package progress

import (
	"net"
	"sync"
	"time"
)

const (
	// step is how many bytes of a message count as progress. Smaller messages keep their deadlines as they were set.
	step = 16 << 10
	// maxWrite is the largest write to the connection below.
	maxWrite = 4 * step
	// maxStall bounds how long a write may make no progress, however far away its deadline is.
	maxStall = 30 * time.Second
	// sampleEvery is how often the kernel's queue is read while it holds a part of a large message.
	sampleEvery = 100 * time.Millisecond
)

// conn starts its deadlines anew whenever the peer has taken more of a message. That includes the read deadline, because the answer
// cannot come before the message has arrived.
type conn struct {
	net.Conn
	unacknowledged func() int // bytes in the kernel's send queue; 0 = none, or not known

	mu          sync.Mutex    // guards the fields below, and orders the changes of deadlines
	read, write time.Duration // how far away each deadline was when it was set; 0 = it is not to be moved
	written     int           // bytes since the write deadline was last set or moved
	queued      int           // the last sample of unacknowledged
	sampling    bool
}

// Follow returns c with deadlines that follow the progress of its writes. TLS belongs on top of the result.
func Follow(c net.Conn) net.Conn { return &conn{Conn: c, unacknowledged: sendQueue(c)} }

func span(deadline time.Time) time.Duration { return max(time.Until(deadline), 0) }

// SetDeadline implements net.Conn.
func (c *conn) SetDeadline(t time.Time) error {
	if err := c.SetReadDeadline(t); err != nil {
		return err
	}
	return c.SetWriteDeadline(t)
}

// SetReadDeadline implements net.Conn.
func (c *conn) SetReadDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.read = span(t)
	return c.Conn.SetReadDeadline(t)
}

// SetWriteDeadline implements net.Conn.
func (c *conn) SetWriteDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.write, c.written = span(t), 0
	if c.write > maxStall {
		c.write, t = maxStall, time.Now().Add(maxStall)
	}
	return c.Conn.SetWriteDeadline(t)
}

// Write implements net.Conn.
func (c *conn) Write(p []byte) (int, error) {
	done := 0
	for done < len(p) {
		n, err := c.Conn.Write(p[done:min(done+maxWrite, len(p))])
		if done += n; err != nil {
			return done, err
		}
		c.wrote(n)
	}
	return done, nil
}

func (c *conn) wrote(n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.written += n; c.written < step {
		return
	}
	c.written = 0
	c.extend()
	if !c.sampling {
		c.sampling, c.queued = true, 0
		time.AfterFunc(sampleEvery, c.sample)
	}
}

// sample follows the bytes that the kernel has accepted and not yet delivered. On a slow link they take longer than a deadline.
func (c *conn) sample() {
	queued := c.unacknowledged()
	c.mu.Lock()
	defer c.mu.Unlock()
	if queued < c.queued {
		c.extend()
	}
	if c.queued, c.sampling = queued, queued > 0; c.sampling {
		time.AfterFunc(sampleEvery, c.sample)
	}
}

// extend ignores errors: they say that the connection is closed, which its next read or write reports.
func (c *conn) extend() {
	now := time.Now()
	if c.read > 0 {
		_ = c.Conn.SetReadDeadline(now.Add(c.read))
	}
	if c.write > 0 {
		_ = c.Conn.SetWriteDeadline(now.Add(c.write))
	}
}
