// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hostnames

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"
)

const (
	askAgain      = 15 * time.Second // while addresses are in doubt
	mostAddresses = 4                // of one name
	mostNames     = 1 << 17          // a full cache starts over
	mostProbes    = 256              // at the same time
)

// Config holds what the protocols differ in.
type Config struct {
	Kept, FailureKept time.Duration
	Timeout           time.Duration // of one lookup
	AtOnce            int           // lookups

	Lookup func(ctx context.Context, network, host string) ([]netip.Addr, error)
	// Answers probes an address, for a protocol that cannot try several by itself.
	Answers func(context.Context, netip.AddrPort) bool
}

// Name is a host name. With a port, an address that answers there comes first; otherwise IPv4 does.
type Name struct {
	Host string
	Port uint16
}

// Resolver turns names into addresses, and caches them.
type Resolver struct {
	cfg             Config
	ctx             context.Context
	lookups, probes chan struct{} // semaphores

	mu    sync.Mutex // guards names and its entries
	names map[Name]*entry
}

type entry struct {
	addrs   []netip.Addr
	err     error
	doubted bool // DNS or the BMC is silent, so no caller waits for the next try
	until   time.Time
	asking  bool
	waiters []func([]netip.Addr, error)
}

// New returns a resolver whose lookups end with ctx.
func New(ctx context.Context, cfg Config) *Resolver {
	return &Resolver{
		cfg: cfg, ctx: ctx, names: map[Name]*entry{},
		lookups: make(chan struct{}, cfg.AtOnce), probes: make(chan struct{}, mostProbes),
	}
}

// Get calls then with an error or at least one address: at once on a cache hit, else from another goroutine.
func (r *Resolver) Get(name Name, then func([]netip.Addr, error)) {
	r.mu.Lock()
	e := r.names[name]
	if e == nil {
		if len(r.names) >= mostNames {
			clear(r.names)
		}
		e = &entry{}
		r.names[name] = e
	}

	addrs, err := e.addrs, e.err
	expired := !time.Now().Before(e.until)
	if expired && !e.asking {
		e.asking = true
		go r.refresh(name, e, addrs)
	}
	justFailed := e.doubted && time.Since(e.until) < r.cfg.Kept
	if expired && !justFailed {
		e.waiters = append(e.waiters, then)
		r.mu.Unlock()
		return
	}
	r.mu.Unlock()
	then(addrs, err)
}

// Wait is Get for callers that may block.
func (r *Resolver) Wait(ctx context.Context, name Name) ([]netip.Addr, error) {
	answer := make(chan entry, 1)
	r.Get(name, func(addrs []netip.Addr, err error) { answer <- entry{addrs: addrs, err: err} })
	select {
	case e := <-answer:
		return e.addrs, e.err
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

func (r *Resolver) refresh(name Name, e *entry, known []netip.Addr) {
	var next entry
	next.addrs, next.err = r.query(name.Host, known != nil)
	dns, failed := errors.AsType[*net.DNSError](next.err)
	kept := r.cfg.Kept
	switch {
	case failed && !dns.IsNotFound && known != nil:
		next = entry{addrs: known, doubted: true}
	case next.err != nil:
		next.err = fmt.Errorf("find the address of %s: %w", name.Host, next.err)
		kept = r.cfg.FailureKept
	case name.Port != 0 && len(next.addrs) > 1:
		next.doubted = !r.putAnsweringFirst(next.addrs, known, name.Port)
	}
	if next.doubted {
		kept = askAgain
	}
	next.until = time.Now().Add(kept)

	r.mu.Lock()
	waiters := e.waiters
	*e = next
	r.mu.Unlock()
	for _, then := range waiters {
		then(next.addrs, next.err)
	}
}

// query asks DNS. While that hangs, the queue is long, so a name with known addresses does not wait for all of it.
func (r *Resolver) query(host string, isKnown bool) ([]netip.Addr, error) {
	var giveUp <-chan time.Time
	if isKnown {
		giveUp = time.After(r.cfg.Timeout)
	}
	select {
	case r.lookups <- struct{}{}:
		defer func() { <-r.lookups }()
	case <-giveUp:
		return nil, &net.DNSError{Name: host, IsTimeout: true}
	}

	ctx, cancel := context.WithTimeout(r.ctx, r.cfg.Timeout)
	defer cancel()
	addrs, err := r.cfg.Lookup(ctx, "ip", host)
	if len(addrs) == 0 {
		return nil, cmp.Or(err, errors.New("it has none"))
	}

	for i := range addrs {
		addrs[i] = addrs[i].Unmap()
	}
	slices.SortFunc(addrs, netip.Addr.Compare)
	return addrs[:min(len(addrs), mostAddresses)], nil
}

// putAnsweringFirst reports whether an address has answered. The one in use is preferred, so that its sessions last.
func (r *Resolver) putAnsweringFirst(addrs, known []netip.Addr, port uint16) bool {
	r.probes <- struct{}{}
	defer func() { <-r.probes }()

	putFirst := func(fits func(netip.Addr) bool) bool {
		i := slices.IndexFunc(addrs, fits)
		if i > 0 {
			addrs[0], addrs[i] = addrs[i], addrs[0]
		}
		return i >= 0
	}
	putFirst(func(a netip.Addr) bool { return known != nil && a == known[0] })
	return putFirst(func(a netip.Addr) bool { return r.cfg.Answers(r.ctx, netip.AddrPortFrom(a, port)) })
}
