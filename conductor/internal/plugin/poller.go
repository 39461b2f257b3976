// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/node"
)

const (
	loginRest  = 30 * time.Minute // the power sync leaves a refused login alone for so long, lest it lock the account
	lookupTime = 5 * time.Second
)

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
	return h, nil
}

// Poll starts a goroutine. The sweep has at most one reading of a node open, which bounds their number.
func (h *handle) Poll(s bmc.Sink) {
	go func() {
		a, err := h.read()
		if e, isFailure := errors.AsType[*bmc.Error](err); isFailure {
			e.Unasked = a.Error == "" // only what the program says about the device counts against the node
		}
		s.PowerPolled(powerStates[a.State], err)
	}()
}

func (h *handle) read() (answer, error) {
	p, q := h.program, request{Call: callPower, machine: h.machine}
	leave, err := p.polls.enter(h.open, q.endpoint(), &p.parallel)
	if err != nil {
		return answer{}, p.errorOf(q, err)
	}
	defer leave()

	h.address.Store(resolve(h.open, q.Address))
	if _, rests := p.refusals.Load(q.login()); rests {
		return answer{}, p.verdict(q, answer{Error: badLogin, Message: "correct the user or the password"})
	}
	return p.ask(h.open, q, nil)
}

func (h *handle) Close() { h.close() }

// Address implements bmc.Named.
func (h *handle) Address() netip.Addr {
	address, _ := h.address.Load().(netip.Addr)
	return address
}

// login is what the machines of one device and account have in common.
func (m *machine) login() [3]string { return [3]string{m.endpoint(), m.Username, m.Password} }

// noteLogin begins or ends the rest of a login.
func (p *program) noteLogin(m *machine, result failure) {
	if result == "" {
		p.refusals.Delete(m.login())
	}
	if result != badLogin {
		return
	}
	if _, rests := p.refusals.LoadOrStore(m.login(), true); !rests {
		time.AfterFunc(loginRest, func() { p.refusals.Delete(m.login()) })
	}
}

func locate(ctx context.Context, n *node.Node) netip.Addr {
	return resolve(ctx, node.Host(node.Text(n.DriverInfo[keyAddress])))
}

// resolve returns the address of a host name, by which two names of one device are recognized (S15); zero = none.
func resolve(ctx context.Context, host string) netip.Addr {
	if _, err := netip.ParseAddr(host); err == nil {
		return netip.Addr{}
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTime)
	defer cancel()

	all, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if len(all) == 0 {
		return netip.Addr{}
	}
	return slices.MinFunc(all, func(a, b netip.Addr) int { return a.Unmap().Compare(b.Unmap()) }).Unmap()
}
