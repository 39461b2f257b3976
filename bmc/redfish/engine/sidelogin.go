// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"time"

	"ferrite/bmc/lockout"
	"ferrite/internal/host/openfiles"
	"ferrite/node"
)

// This file serves a side protocol, such as SSH, which shares the BMC's address, accounts and limits with Redfish.

// sideSilence is how long such a connection may be idle before TCP probes it, and how long data may stay unconfirmed.
const sideSilence = 20 * time.Second

// DialSide connects to another port of the address at which the caller has just read its pinned system.
func (c *Client) DialSide(ctx context.Context, by Caller, port uint16) (net.Conn, error) {
	address := by.Pin.seen.conn.address
	if err := c.ration(ctx, address, by.priority); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, c.e.cfg.ConnectTimeout)
	defer cancel()
	openfiles.Opened()

	side := c.place
	side.Port, side.Plain = port, false // a proxy must tunnel it
	conn, err := c.dialTCP(ctx, address, side, sideSilence)
	if err == nil {
		limitRetransmission(conn, sideSilence)
	}
	return conn, err
}

// BeginSideLogin takes the BMC's turn for logins, unless a refusal could lock an account. The caller must call end,
// which returns the next Caller.Refused. Redfish may accept the same account, so its readings go on.
func (c *Client) BeginSideLogin(
	ctx context.Context, by Caller,
) (end func(accepted, refused bool) *node.Refusal, _ error) {
	if err := c.host.login.acquire(ctx); err != nil {
		return nil, err
	}
	if by.Refused != nil {
		c.sideRefusal.CompareAndSwap(nil, &refusal{Refusal: by.Refused})
	}

	last := c.lastSideRefusal()
	recent, _ := c.recentRefusals()
	next := time.Unix(0, recent[0])
	if last != nil && by.Request == nil && last.Until.After(next) {
		next = last.Until
	}
	if last != nil && time.Now().Before(next) { // others alone do not bar a password that Redfish accepts (A6)
		c.host.login.release()
		return nil, fmt.Errorf("the BMC has refused logins or hung up during them, and more could lock its account: "+
			"check that the account may use SSH. The next try is allowed at %s", next.UTC().Format(time.RFC3339))
	}

	return func(accepted, refused bool) *node.Refusal {
		defer c.host.login.release()
		switch {
		case accepted:
			c.sideRefusal.Store(nil)
		case refused:
			c.refuseSide(lockout.Ordinary)
		}
		return c.lastSideRefusal()
	}, nil
}

// NoteSideHangUp counts a login that the BMC has cut off, before its end is called. Some BMCs refuse in that way,
// but it may be a restart, so the first pause is short.
func (c *Client) NoteSideHangUp() { c.refuseSide(lockout.Brief) }

func (c *Client) refuseSide(kind lockout.Kind) {
	c.sideRefusal.Store(&refusal{Refusal: c.policy().Refuse(c.lastSideRefusal(), time.Now(), kind)})
}

func (c *Client) lastSideRefusal() *node.Refusal {
	return cmp.Or(c.sideRefusal.Load(), &refusal{}).Refusal
}
