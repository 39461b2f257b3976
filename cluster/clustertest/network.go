// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package clustertest

import (
	"errors"
	"sync"
)

// Network is an in-memory network between members of one process; each link can be cut.
type Network struct {
	mu  sync.Mutex // guards below
	at  map[string]*End
	cut map[[2]string]bool
}

// NewNetwork makes a network without members.
func NewNetwork() *Network {
	return &Network{at: map[string]*End{}, cut: map[[2]string]bool{}}
}

// Cut blocks or unblocks traffic from one member to another.
func (n *Network) Cut(from, to string, yes bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.cut[[2]string{from, to}] = yes
}

// Listen creates a member's endpoint.
func (n *Network) Listen(addr string) (*End, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.at[addr] != nil {
		return nil, errors.New(addr + " is taken")
	}
	e := &End{net: n, addr: addr, in: make(chan []byte, 4096), done: make(chan struct{}), ended: make(chan struct{})}
	n.at[addr] = e
	return e, nil
}

// End is one member's end of a Network; it is a cluster.Transport.
type End struct {
	net   *Network
	addr  string
	in    chan []byte
	done  chan struct{}
	ended chan struct{} // closed when nothing is handled any more
	begun sync.Once
	once  sync.Once
}

// Addr implements cluster.Transport.
func (e *End) Addr() string { return e.addr }

// Send implements cluster.Transport.
func (e *End) Send(to string, b []byte) {
	e.net.mu.Lock()
	defer e.net.mu.Unlock()
	far := e.net.at[to]
	if far == nil || e.net.cut[[2]string{e.addr, to}] {
		return
	}
	select {
	case far.in <- append([]byte(nil), b...):
	default: // dropped, as by a full socket
	}
}

// Handle implements cluster.Transport.
func (e *End) Handle(fn func([]byte)) {
	e.begun.Do(func() {
		go func() {
			defer close(e.ended)
			for {
				select {
				case b := <-e.in:
					fn(b)
				case <-e.done:
					return
				}
			}
		}()
	})
}

// Drop implements cluster.Transport.
func (e *End) Drop(string) {}

// Close implements cluster.Transport.
func (e *End) Close() error {
	e.once.Do(func() {
		e.net.mu.Lock()
		delete(e.net.at, e.addr)
		e.net.mu.Unlock()
		close(e.done)
	})
	e.begun.Do(func() { close(e.ended) })
	<-e.ended
	return nil
}
