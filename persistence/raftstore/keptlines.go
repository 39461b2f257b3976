// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"fmt"
	"net"
	"sync"
	"time"
)

// A member keeps one connection to each other member for questions and probes: a handshake for each would fail on a busy link long before
// the log does. A connection that is old or has missed an answer stays in use until its successor is open.

// keptLife is the age at which a connection is replaced. It ends at twice that age, so a port or a certificate that admits no new
// connections is noticed.
const keptLife = time.Minute

// keptLines are the kept connections of a port.
type keptLines struct {
	mu sync.Mutex // guards to and its values
	to map[string]*keptLine
}

type keptLine struct {
	address string
	line    *line     // nil = there is none
	renew   time.Time // from then on a successor is opened
	opening *opening  // nil = no attempt is under way
}

// opening is an attempt to connect. Its results may be read once done is closed.
type opening struct {
	done chan struct{}
	line *line
	err  error
}

// keptNow returns the open connection to a member, or else the attempt to make one. It does not wait.
func (p *port) keptNow(name string) (*line, *opening, error) {
	address, err := p.s.cfg.Net.address(name)
	if err != nil {
		return nil, nil, err
	}
	return p.keptAt(name, address)
}

// keptAt is keptNow for a given address.
func (p *port) keptAt(name, address string) (*line, *opening, error) {
	p.kept.mu.Lock()
	defer p.kept.mu.Unlock()
	k := p.kept.to[name]
	if k == nil || k.address != address {
		k = &keptLine{address: address}
		p.kept.to[name] = k
	}
	open := k.line != nil && k.line.alive()
	due := !open || !time.Now().Before(k.renew)
	if due && k.opening == nil {
		attempt := &opening{done: make(chan struct{})}
		if !p.spawn(func() { p.reopen(name, k, attempt) }) {
			return nil, nil, net.ErrClosed
		}
		k.opening = attempt
	}
	if open {
		return k.line, nil, nil
	}
	return nil, k.opening, nil
}

// reopen makes an attempt to connect, and replaces the kept connection if it succeeds.
func (p *port) reopen(name string, k *keptLine, attempt *opening) {
	defer close(attempt.done)
	attempt.line, attempt.err = p.openAt(name, k.address, time.Second)
	p.kept.mu.Lock()
	defer p.kept.mu.Unlock()
	k.opening = nil
	if attempt.err != nil {
		return
	}
	if k.line != nil {
		p.retire(k.line)
	}
	k.line, k.renew = attempt.line, time.Now().Add(keptLife)
	time.AfterFunc(2*keptLife, attempt.line.end)
}

// keptTo returns the connection to a member, and waits for it if there is none.
func (p *port) keptTo(ctx context.Context, name, address string) (*line, error) {
	l, attempt, err := p.keptAt(name, address)
	if attempt == nil {
		return l, err
	}
	select {
	case <-attempt.done:
		return attempt.line, attempt.err
	case <-ctx.Done():
		return nil, fmt.Errorf("no connection to the log's port of %s: %w", name, ctx.Err())
	}
}

// askKept makes a call that may be repeated, and returns the connection that has carried it.
func (p *port) askKept(ctx context.Context, name string, kind byte, body []byte) ([]byte, *line, error) {
	address, err := p.s.cfg.Net.address(name)
	if err != nil {
		return nil, nil, err
	}
	return p.askKeptAt(ctx, name, address, kind, body)
}

// askKeptAt is askKept for a given address.
func (p *port) askKeptAt(ctx context.Context, name, address string, kind byte, body []byte) ([]byte, *line, error) {
	for try := 0; ; try++ {
		l, err := p.keptTo(ctx, name, address)
		if err != nil {
			return nil, nil, err
		}
		answer, err := l.ask(ctx, kind, body)
		if err == nil {
			return answer, l, nil
		}
		p.changeKept(l, func(k *keptLine) { k.renew = time.Time{} })
		if l.alive() || try > 0 { // else it may have led to a process that has ended since
			return nil, nil, err
		}
	}
}

// discard makes the next call to a member begin with a handshake.
func (p *port) discard(l *line) {
	p.changeKept(l, func(k *keptLine) { k.line = nil })
	p.retire(l)
}

// changeKept changes the entry of a connection, if that is still the kept one.
func (p *port) changeKept(l *line, change func(*keptLine)) {
	p.kept.mu.Lock()
	defer p.kept.mu.Unlock()
	if k := p.kept.to[l.to]; k != nil && k.line == l {
		change(k)
	}
}

// Probe returns nil if a member answers at its log's port. It touches no disk.
func (ms *Members) Probe(ctx context.Context, name string) error {
	_, _, err := ms.s.port.askKept(ctx, name, callTerm, nil)
	return err
}
