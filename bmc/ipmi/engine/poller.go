// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"errors"
	"net/netip"
	"sync"
	"sync/atomic"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

// PowerStatus is Ironic's word for a reading of the power state.
const PowerStatus = "power status"

var errReleased = errors.New("this BMC's handle was closed")

// handle is a bmc.Handle for a BMC with a known address.
type handle struct {
	sh     *shard
	rec    *record
	via    rmcp.Route
	closed bool // guarded by sh.mu
}

// Handle returns a poll handle for the BMC at t.
func (e *Engine) Handle(t Place) (bmc.Handle, error) {
	if t.Addr.IsValid() {
		return e.hold(BMC{t.Addr, t.Login, t.Route}, t.Known)
	}
	return &named{e: e, t: t}, nil
}

func (e *Engine) hold(k BMC, known *node.Refusal) (bmc.Handle, error) {
	sh, err := e.shard(k.Addr)
	if err != nil {
		return nil, &bmc.Error{By: Protocol, Command: PowerStatus, Address: k.Addr.String(), Err: err}
	}
	sh.mu.Lock()
	r := sh.recordLocked(k)
	r.users++
	if known == nil {
		sh.mu.Unlock()
	} else {
		sh.inbox = append(sh.inbox, request{rec: r, known: known})
		sh.rouseLocked()
	}
	return &handle{sh: sh, rec: r, via: k.Route}, nil
}

// Poll asks for the power state.
func (h *handle) Poll(s bmc.Sink) {
	sh := h.sh
	sh.mu.Lock()
	if h.closed || sh.closed {
		err := ErrClosed
		if h.closed {
			err = errReleased
		}
		sh.mu.Unlock()
		s.PowerPolled(node.PowerUnknown, &bmc.Error{By: Protocol, Command: PowerStatus, Address: h.rec.Addr.String(), Unasked: true, Err: err})
		return
	}
	sh.inbox = append(sh.inbox, request{rec: h.rec, sink: s, via: h.via})
	sh.rouseLocked()
}

// Close releases the handle; the last one closes the session.
func (h *handle) Close() {
	sh := h.sh
	sh.mu.Lock()
	if h.closed {
		sh.mu.Unlock()
		return
	}
	h.closed = true
	h.rec.users--
	if h.rec.users > 0 || sh.closed {
		sh.mu.Unlock()
		return
	}
	sh.inbox = append(sh.inbox, request{rec: h.rec, release: true})
	sh.rouseLocked()
}

var _ bmc.Named = (*named)(nil)

// named is a bmc.Handle for a BMC whose address must be looked up first, and again from time to time.
type named struct {
	e *Engine
	t Place
	// address is the result of the last Poll's lookup, nil or zero = it failed. A sink may read it with locks held.
	address atomic.Pointer[netip.Addr]

	mu     sync.Mutex // guards below
	at     bmc.Handle
	key    BMC // of at
	closed bool
}

// Poll resolves the name, if need be in another goroutine, and polls.
func (h *named) Poll(s bmc.Sink) {
	h.e.names.Get(h.t.name(), func(addrs []netip.Addr, err error) {
		var a netip.Addr
		if err == nil {
			a = addrs[0]
		}
		if h.Address() != a {
			h.found(a)
		}
		at, err := h.moved(a, err)
		if err != nil {
			s.PowerPolled(node.PowerUnknown, &bmc.Error{By: Protocol, Command: PowerStatus, Address: h.t.String(), Err: err})
			return
		}
		at.Poll(s)
	})
}

// Address returns the address that the name resolved to at the last Poll.
func (h *named) Address() netip.Addr {
	if a := h.address.Load(); a != nil {
		return *a
	}
	return netip.Addr{}
}

// found stores a changed address; only this path allocates.
func (h *named) found(a netip.Addr) { h.address.Store(&a) }

// moved returns the handle for the name's current address.
func (h *named) moved(a netip.Addr, err error) (bmc.Handle, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if err != nil {
		return nil, err
	}
	if h.closed {
		return nil, errReleased
	}
	k := BMC{netip.AddrPortFrom(a, h.t.Port), h.t.Login, h.t.Route}
	if h.at != nil && h.key != k {
		h.at.Close()
		h.at = nil
	}
	if h.at == nil {
		if h.at, err = h.e.hold(k, h.t.Known); err != nil {
			return nil, err
		}
		h.key = k
	}
	return h.at, nil
}

// Close releases the handle.
func (h *named) Close() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.closed = true
	if h.at != nil {
		h.at.Close()
		h.at = nil
	}
}
