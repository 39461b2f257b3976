// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"net"
	"net/netip"
	"time"

	"ferrite/bmc/internal/hostnames"
	"ferrite/internal/host/openfiles"
	"ferrite/internal/netutil/rawtcp"
)

const (
	resolveEvery = time.Minute
	maxLookups   = 1024 // at the same time

	// A permit has at least 5 s left when a command is written. Without this limit TCP could deliver the command minutes later, after a
	// takeover (S10).
	commandRetransmission = 4 * time.Second
)

func (e *Engine) newResolver() *hostnames.Resolver {
	return hostnames.New(e.ctx, hostnames.Config{
		Kept: resolveEvery, Timeout: e.cfg.ConnectTimeout, AtOnce: maxLookups, Lookup: net.DefaultResolver.LookupNetIP,
	})
}

// resolve returns the BMC's addresses in a stable order.
func (c *Client) resolve(ctx context.Context) ([]netip.Addr, error) {
	if !c.named { // they never change
		return c.addresses, nil
	}

	found, err := c.e.names.Wait(ctx, hostnames.Name{Host: c.place.Host})
	c.mu.Lock()
	defer c.mu.Unlock()
	if ctx.Err() == nil {
		c.addresses = found
	}
	return found, err
}

// Address returns what the BMC's host name last resolved to; zero if it has no name or the lookup failed.
func (c *Client) Address() netip.Addr {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.named || len(c.addresses) == 0 {
		return netip.Addr{}
	}
	return c.addresses[0]
}

// Locate is Address for a client that may not have connected yet.
func (c *Client) Locate(ctx context.Context) netip.Addr {
	if at := c.Address(); at.IsValid() {
		return at
	}
	_, _ = c.resolve(ctx) // the command reports a failed lookup
	return c.Address()
}

// untilClosed returns a context that also ends with the engine.
func (e *Engine) untilClosed(ctx context.Context) (context.Context, context.CancelFunc) {
	if ctx.Done() == nil { // a reading
		return e.ctx, func() {}
	}

	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(e.ctx, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

func (c *Client) dial(ctx context.Context, prio priority, addresses []netip.Addr) (k *conn, err error) {
	ctx, cancel := c.e.untilClosed(ctx)
	defer cancel()
	for _, a := range addresses {
		if err := c.ration(ctx, a, prio); err != nil {
			return nil, err
		}
		k, err = c.negotiate(ctx, a)
		if err == nil {
			break
		}
	}
	if err != nil && ctx.Err() != nil {
		return nil, context.Cause(ctx)
	} else if err != nil {
		return nil, c.advise(err)
	}
	if c.e.open.Store(k, nil); c.e.ctx.Err() != nil {
		c.e.drop(k)
		return nil, errClosed
	}
	return k, nil
}

func (c *Client) connect(ctx context.Context, a netip.Addr, o offer) (*conn, error) {
	ctx, cancel := context.WithTimeout(ctx, c.e.cfg.ConnectTimeout)
	defer cancel()
	c.e.dials.Add(1)
	c.e.connecting.Add(1)
	defer c.e.connecting.Add(-1)
	openfiles.Opened()

	raw, err := c.dialTCP(ctx, a, c.place, time.Minute)
	if err != nil {
		return nil, err
	}

	socket := rawtcp.Wrap(raw)
	k := &conn{Conn: socket, socket: socket, tcp: raw, address: a}
	if !c.place.Plain {
		err = c.handshake(ctx, k, o)
	}
	if err != nil {
		_ = raw.Close()
		return nil, err
	}
	limitRetransmission(raw, commandRetransmission)
	return k, nil
}

func (c *Client) dialTCP(ctx context.Context, a netip.Addr, place Place, keepAlive time.Duration) (net.Conn, error) {
	dialer := net.Dialer{KeepAlive: keepAlive}
	switch to := netip.AddrPortFrom(a, place.Port); {
	case c.e.cfg.Dial != nil:
		return c.e.cfg.Dial(ctx, to)
	case c.proxy != nil:
		return c.proxy.dial(ctx, &dialer, place)
	default:
		return dialer.DialContext(ctx, "tcp", to.String())
	}
}
