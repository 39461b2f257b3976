// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
)

// onFakeClock runs a test in a synctest bubble. The clock of a bubble stands still while a goroutine waits on a real socket, so the
// drivers and simulators that the test starts with newDriver and simulate connect in memory.
func onFakeClock(t *testing.T, test func(*testing.T)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(time.Second) }) // The engine pauses while it tidies up, and must wake to end.
		networks.Store(t, &network{})
		defer networks.Delete(t)
		test(t)
	})
}

// networks maps each test that runs on a fake clock to its network.
var networks sync.Map

// networkOf returns nil for a test that uses real sockets.
func networkOf(t *testing.T) *network {
	v, _ := networks.Load(t)
	n, _ := v.(*network)
	return n
}

// simulate starts machines of a vendor that do everything hurry times as fast as real ones. In memory they speak no IPMI.
func simulate(t *testing.T, vendor string, hurry float64) (*sim.Fleet, *simredfish.Server) {
	n := networkOf(t)
	if n == nil {
		fleet := simtest.Fleet(t, func(c *sim.Config) { c.Hurry = hurry })
		return fleet, simtest.Redfish(t, fleet, vendor)
	}
	cfg := sim.Defaults()
	cfg.BMCs, cfg.Listen, cfg.Hurry = 4, "0.0.0.0:0", hurry
	fleet := must(sim.New(cfg))
	t.Cleanup(fleet.Close)
	s := must(simredfish.New(simredfish.Config{Listen: ":0", Vendor: vendor, Listener: n.listen()}, fleet))
	done := make(chan error, 1)
	go func() { done <- s.Run(context.Background()) }()
	t.Cleanup(func() {
		s.Close()
		ok(t, <-done)
	})
	return fleet, s
}

// network is TCP in memory. A listener accepts what is dialed to its port at any address, as one that is bound to 0.0.0.0 does.
type network struct {
	mu        sync.Mutex
	listeners []*memoryListener // by port, from 1
}

func (n *network) listen() net.Listener {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := &memoryListener{port: len(n.listeners) + 1, conns: make(chan net.Conn)}
	l.life, l.end = context.WithCancel(context.Background())
	n.listeners = append(n.listeners, l)
	return l
}

func (n *network) dial(_ context.Context, to netip.AddrPort) (net.Conn, error) {
	n.mu.Lock()
	l := n.listeners[to.Port()-1]
	n.mu.Unlock()
	// The relay between two pipes is a buffer, without which both ends of a TLS handshake could block in a write.
	client, a := net.Pipe()
	b, server := net.Pipe()
	select {
	case l.conns <- acceptedConn{server, net.TCPAddrFromAddrPort(to)}:
	case <-l.life.Done():
		return nil, fmt.Errorf("nothing listens at %s", to)
	}
	relay := func(to, from net.Conn) {
		_, _ = io.Copy(to, from)
		_ = to.Close()
	}
	go relay(a, b)
	go relay(b, a)
	return client, nil
}

type memoryListener struct {
	port  int
	conns chan net.Conn
	life  context.Context
	end   context.CancelFunc
}

func (l *memoryListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.life.Done():
		return nil, net.ErrClosed
	}
}

func (l *memoryListener) Close() error { l.end(); return nil }
func (l *memoryListener) Addr() net.Addr {
	return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: l.port}
}

// acceptedConn reports the dialed address, by which the simulator finds the BMC.
type acceptedConn struct {
	net.Conn
	local net.Addr
}

func (c acceptedConn) LocalAddr() net.Addr { return c.local }
