// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package memnet

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"
)

// firstPort is above the ports that Linux hands out, so a part that dials the host's network by mistake reaches no other test.
const firstPort = 61000

var loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// Network is the loopback network of one host, in memory. No time passes on it.
type Network struct {
	mu        sync.Mutex // guards below
	listeners map[uint16]*tcpListener
	sockets   map[uint16]*Socket
	ports     uint16 // how many were handed out
	dials     uint16
}

// networks maps each test that has a Network to it.
var networks sync.Map

// Use gives a test a new Network, which its helpers find with Of.
func Use(t testing.TB) *Network {
	n := &Network{listeners: map[uint16]*tcpListener{}, sockets: map[uint16]*Socket{}}
	networks.Store(t, n)
	t.Cleanup(func() { networks.Delete(t) })
	return n
}

// Of returns the Network of a test, or nil if the test uses real sockets.
func Of(t testing.TB) *Network {
	v, _ := networks.Load(t)
	n, _ := v.(*Network)
	return n
}

// freePort returns a port that was never handed out. The network is locked.
func (n *Network) freePort() uint16 {
	n.ports++
	return firstPort + n.ports
}

// parse reads an address as package net does, but knows no name except localhost.
func parse(address string) (netip.AddrPort, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return netip.AddrPort{}, err
	}
	if strings.EqualFold(host, "localhost") {
		host = loopback.String()
	}
	return netip.ParseAddrPort(net.JoinHostPort(cmp.Or(host, "0.0.0.0"), port))
}

// Listen is net.Listen for TCP. A port has one listener, whatever its address.
func (n *Network) Listen(network, address string) (net.Listener, error) {
	at, err := parse(address)
	if err != nil {
		return nil, &net.OpError{Op: "listen", Net: network, Err: err}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if at.Port() == 0 {
		at = netip.AddrPortFrom(at.Addr(), n.freePort())
	}
	if other := n.listeners[at.Port()]; other != nil && other.life.Err() == nil {
		return nil, &net.OpError{Op: "listen", Net: network, Err: os.NewSyscallError("bind", syscall.EADDRINUSE)}
	}
	l := &tcpListener{Listen(), at}
	n.listeners[at.Port()] = l
	return l, nil
}

// DialContext is that of a net.Dialer for TCP, but it waits until the listener accepts. Connections come from 127.0.0.1.
func (n *Network) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	to, err := parse(address)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	n.mu.Lock()
	n.dials++
	l, from := n.listeners[to.Port()], netip.AddrPortFrom(loopback, n.dials)
	n.mu.Unlock()
	near, far := net.TCPAddrFromAddrPort(from), net.TCPAddrFromAddrPort(to)
	refused := &net.OpError{Op: "dial", Net: network, Addr: far, Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	if l == nil || !l.covers(to.Addr()) {
		return nil, refused
	}
	c, err := l.connect(ctx, near, far)
	if errors.Is(err, net.ErrClosed) {
		return nil, refused
	}
	return c, err
}

// tcpListener is a Listener with an address of a Network.
type tcpListener struct {
	*Listener
	at netip.AddrPort
}

// Addr implements net.Listener.
func (l *tcpListener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.at) }

func (l *tcpListener) covers(a netip.Addr) bool {
	return a == l.at.Addr() || l.at.Addr().IsUnspecified() && a.IsLoopback()
}
