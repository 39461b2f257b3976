// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/netip"
	"os"
	"slices"
	"time"

	"ferrite/internal/netutil/rawtcp"
)

// probeTime is how long a read waits to see that nothing comes.
const probeTime = 2 * time.Millisecond

// conn is a connection to a BMC.
type conn struct {
	net.Conn
	tcp      net.Conn
	socket   net.Conn // tcp, wrapped by rawtcp
	address  netip.Addr
	curve    tls.CurveID
	used     time.Time     // when it last became idle; zero = it is new
	survived time.Duration // the longest idle time after which it was still open

	certificates int // bytes that the BMC has shown
	largest      int // bytes of an answer
	charged      int // bytes that it counts for in the room; 0 = it has no place there
}

// connection returns an idle connection or a new one. A command cannot be repeated, so its connection is probed first.
func (c *Client) connection(ctx context.Context, prio priority, command bool) (*conn, error) {
	addresses, err := c.resolve(ctx)
	if err != nil {
		return nil, err
	}
	for k := c.takeIdle(); k != nil; k = c.takeIdle() {
		moved := c.named && !slices.Contains(addresses, k.address)
		switch {
		case moved, command && !k.alive():
			c.e.drop(k)
		case k.hungUp(time.Now()):
			c.e.discard(k)
			c.lost(k)
		default:
			return k, nil
		}
	}
	return c.dial(ctx, prio, addresses)
}

func (c *Client) takeIdle() *conn {
	c.mu.Lock()
	defer c.mu.Unlock()
	last := len(c.idle) - 1
	if last < 0 {
		return nil
	}
	k := c.idle[last]
	c.idle = slices.Delete(c.idle, last, last+1)
	return k
}

// alive reports whether the BMC has answered on the connection lately and has not closed it since.
func (k *conn) alive() bool {
	_ = k.SetReadDeadline(time.Now().Add(probeTime))
	_, err := k.Read(make([]byte, 1))
	return errors.Is(err, os.ErrDeadlineExceeded) && time.Since(k.used) < 3*time.Second
}

// hungUp reports whether the BMC has ended an idle connection. It sends nothing, and does not wait on a quiet connection.
func (k *conn) hungUp(now time.Time) bool {
	if !rawtcp.Readable(k.socket) {
		k.survived = max(k.survived, now.Sub(k.used))
		return false
	}

	// A late message of TLS does no harm, nor does a line break after the last answer. Other text is a farewell, such as status 408.
	var first [1]byte
	_ = k.SetReadDeadline(time.Now().Add(probeTime))
	if _, err := k.Read(first[:]); err != nil {
		return !errors.Is(err, os.ErrDeadlineExceeded) || rawtcp.Readable(k.socket) // a busy host can miss the deadline
	}
	return first[0] != '\r' && first[0] != '\n'
}

// reap frees the places of connections that the BMC has closed. One that has survived as long before is not looked at.
func (c *Client) reap(now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idle = slices.DeleteFunc(c.idle, func(k *conn) bool {
		closed := now.Sub(k.used) > k.survived && k.hungUp(now)
		if closed {
			c.e.discard(k)
		}
		return closed
	})
}

// Begin starts a series of requests, which share a connection even if there is no room to keep it. End must follow.
func (c *Client) Begin(by Caller) {
	if by.priority == urgent {
		c.host.haste.add(1)
	}
	if by.Command {
		c.host.queue.CountCommands(1)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.series++
}

// End ends the series that the same caller has begun.
func (c *Client) End(by Caller) {
	if by.priority == urgent {
		c.host.haste.add(-1)
	}
	if by.Command {
		c.host.queue.CountCommands(-1)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.series--
	if c.series > 0 {
		return
	}
	c.idle = slices.DeleteFunc(c.idle, func(k *conn) bool {
		placeless := k.charged == 0
		if placeless {
			c.e.drop(k)
		}
		return placeless
	})
}

// keep makes a connection idle if there is room for it, or if a series goes on. Otherwise it closes it.
func (c *Client) keep(k *conn) {
	k.used = time.Now()

	c.mu.Lock()
	defer c.mu.Unlock()
	reusable := c.e.cfg.KeptConnections > 0 && k.used.After(c.closesTill)
	if reusable && (c.e.room.take(k) || c.series > 0) {
		c.idle = append(c.idle, k)
		return
	}
	c.e.drop(k)
}

// lost learns from an idle connection that the BMC has closed without notice.
func (c *Client) lost(k *conn) {
	c.closeIdle(0, 0)
	if time.Since(k.used) < 2*time.Second {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.closesTill = time.Now().Add(10 * time.Minute)
	}
}

// closeIdle closes connections that have been idle for some time, but spares the newest ones.
func (c *Client) closeIdle(spare int, idle time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for len(c.idle) > spare && time.Since(c.idle[0].used) >= idle {
		c.e.drop(c.idle[0])
		c.idle = slices.Delete(c.idle, 0, 1)
	}
}

// drop closes a connection with the farewell of TLS.
func (e *Engine) drop(k *conn) {
	e.forget(k)
	_ = k.Close()
}

// discard closes a connection without writing to it.
func (e *Engine) discard(k *conn) {
	e.forget(k)
	_ = k.tcp.Close()
}

func (e *Engine) forget(k *conn) {
	e.room.leave(k)
	e.open.Delete(k)
}
