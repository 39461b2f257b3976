// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"slices"
	"time"
)

// conn is a connection to a BMC.
type conn struct {
	net.Conn
	tcp     net.Conn
	address netip.Addr
	used    time.Time // when it last became idle; zero = it is new
	kept    bool      // it counts against Config.KeptConnections
}

// connection returns an idle connection or a new one. A command cannot be repeated, so its connection is probed first.
func (c *Client) connection(ctx context.Context, prio priority, command bool) (*conn, error) {
	addresses, err := c.resolve(ctx)
	if err != nil {
		return nil, err
	}
	for k := c.takeIdle(); k != nil; k = c.takeIdle() {
		if (!c.named || slices.Contains(addresses, k.address)) && (!command || k.alive()) {
			return k, nil
		}
		c.e.drop(k)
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
	_ = k.SetReadDeadline(time.Now().Add(2 * time.Millisecond))
	_, err := k.Read(make([]byte, 1))
	return errors.Is(err, os.ErrDeadlineExceeded) && time.Since(k.used) < 3*time.Second
}

// keep makes a connection idle. Beyond the bound the newcomer is closed: the sweep visits BMCs in a cycle, so evicting the least
// recently used connection would always evict the one that is needed next.
func (c *Client) keep(k *conn) {
	k.used = time.Now()
	fits := k.kept || c.e.kept.Add(1) <= int64(c.e.cfg.KeptConnections)
	k.kept = true
	c.mu.Lock()
	if fits = fits && k.used.After(c.closesTill); fits {
		c.idle = append(c.idle, k)
	}
	c.mu.Unlock()
	if !fits {
		c.e.drop(k)
	}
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

func (e *Engine) drop(k *conn) {
	if k.kept {
		e.kept.Add(-1)
	}
	e.open.Delete(k)
	_ = k.Close()
}
