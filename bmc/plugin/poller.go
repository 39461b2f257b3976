// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/internal/hostnames"
	"ferrite/node"
)

var nameConfig = hostnames.Config{
	Kept: time.Minute, Timeout: 5 * time.Second, AtOnce: maxParallel, Lookup: net.DefaultResolver.LookupNetIP,
}

// handle is a node in the power sync.
type handle struct {
	program *program
	machine *machine
	open    context.Context
	close   context.CancelFunc
	address atomic.Value // netip.Addr
}

func (d driver) Prepare(n *node.Node) (bmc.Handle, error) {
	p, m, err := d.find(n)
	if err != nil {
		return nil, err
	}
	h := &handle{program: p, machine: m}
	h.open, h.close = context.WithCancel(context.Background())
	if n.LoggedIn() {
		p.logins.watch(m, 1)
		context.AfterFunc(h.open, func() { p.logins.watch(m, -1) })
	}
	return h, nil
}

// Poll starts a goroutine. The sweep has at most one reading of a node open, which bounds their number.
func (h *handle) Poll(s bmc.Sink) {
	go func() {
		a, err := h.read()
		if sink, ok := s.(bmc.SignsSink); ok && err == nil {
			sink.SignsPolled(a.signs())
		}
		s.PowerPolled(powerStates[a.State], err)
	}()
}

func (h *handle) read() (answer, error) {
	p, q := h.program, request{Call: callPower, machine: h.machine, isPoll: true}
	h.address.Store(p.resolve(h.open, q.Address))
	a, err := p.ask(h.open, q, nil)

	wasLost := errors.Is(err, errDown) || errors.Is(err, errCrashes)
	if wasLost && p.parallel.Load() > 1 { // another device's call may have ended the process
		return p.ask(h.open, q, nil)
	}
	return a, err
}

func (h *handle) Close() { h.close() }

// Address implements bmc.Named.
func (h *handle) Address() netip.Addr {
	address, _ := h.address.Load().(netip.Addr)
	return address
}

func (d driver) locate(ctx context.Context, n *node.Node) netip.Addr {
	p, m, err := d.find(n)
	if err != nil {
		return netip.Addr{}
	}
	return p.resolve(ctx, m.Address)
}

// resolve returns the address of a host name, by which two names of one device are recognized (S15); zero = none.
func (p *program) resolve(ctx context.Context, host string) netip.Addr {
	if _, err := netip.ParseAddr(host); err == nil {
		return netip.Addr{}
	}
	all, err := p.names.Wait(ctx, hostnames.Name{Host: host})
	if err != nil {
		return netip.Addr{}
	}
	return all[0]
}
