// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
	"ferrite/node/placeholder"
)

// An address can pass to another BMC at any time, and the same login may work there. Only a connection stays with one BMC, so a command
// goes over a connection on which the system has been compared (I2).

// maxSerial bounds a serial number, in characters.
const maxSerial = 64

// IdentityOf returns what a system says about which machine it is.
func IdentityOf(system resource.Object) node.Identity {
	serial := fmt.Sprintf("%.*s", maxSerial, placeholder.Drop(resource.Clip(system.Text("SerialNumber"))))
	return node.Identity{GUID: node.ParseGUID(system.Text("UUID")).OrNone(), Serial: serial}
}

// Pin ties the requests of one caller to a machine. It is not for concurrent use.
type Pin struct {
	Machine node.Identity // empty = any will do

	seen origin // of the last reading of the system that has shown the machine
}

// origin is where an answer has come from.
type origin struct {
	conn   *conn  // only to recognize it, and for its address
	target string // after all redirects
}

// compare returns an error if a system is not the pinned machine.
func (p *Pin) compare(system resource.Object, from origin) error {
	if p == nil {
		return nil
	}
	if !p.Machine.Admits(IdentityOf(system)) {
		p.seen.conn = nil
		return bmc.ErrOtherMachine
	}
	p.seen = from
	return nil
}

// compared returns the connection for a command. That is mostly the one on which the caller has just read the system. On any other, the
// system is read again. A BMC that closes each connection after one answer gets its command on the next.
func (c *Client) compared(ctx context.Context, prio priority, k *conn, command *exchange) (*conn, error) {
	pin := command.pin
	if pin == nil || pin.Machine.IsEmpty() || pin.seen.conn == k {
		return k, nil
	}
	x := newExchange(http.MethodGet, pin.seen.target)
	defer x.free()
	x.Host, x.Credential, x.Proxied, x.ProxyLogin = command.Host, command.Credential, command.Proxied, command.ProxyLogin
	x.partial = command.partial
	x.out = x.Append(x.out[:0])
	err := c.transfer(ctx, k, x)
	if err != nil {
		err = &ConnectionError{URL: c.url(x.Target), Err: err, connected: true, answered: x.in.Began}
	} else {
		err = c.compareAnswer(pin, k, x)
	}
	if err != nil {
		c.e.drop(k)
		return nil, err
	}
	k.used = time.Now()
	if !x.in.Close && !c.dropsConnections() && k.alive() {
		return k, nil
	}
	c.e.drop(k)
	k, err = c.connection(ctx, prio, true)
	if err != nil {
		return nil, &ConnectionError{URL: c.url(command.Target), Err: err}
	}
	return k, nil
}

func (c *Client) compareAnswer(pin *Pin, k *conn, x *exchange) error {
	if x.in.Status != http.StatusOK && !x.takesPartial() {
		return c.failure(x)
	}
	system, err := resource.Parse(x.in.Body)
	if err != nil {
		return fmt.Errorf("GET %s: %w", c.url(x.Target), err)
	}
	return pin.compare(system, origin{k, x.Target})
}

func (c *Client) dropsConnections() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Now().Before(c.closesTill)
}

// shownIdentity is the identity in the last reading of a handle, with the texts that it was made from.
type shownIdentity struct {
	node.Identity
	uuid, serial string
}

// update parses an answer only if those texts have changed (P1).
func (s *shownIdentity) update(x *exchange) {
	if string(x.scan.UUID) == s.uuid && string(x.scan.Serial) == s.serial {
		return
	}
	system, _ := resource.Parse(x.in.Body) // without it, the reading shows no identity
	const longest = 256                    // a longer text is parsed each time
	keep := func(text []byte) string { return string(text[:min(len(text), longest)]) }
	*s = shownIdentity{IdentityOf(system), keep(x.scan.UUID), keep(x.scan.Serial)}
}
