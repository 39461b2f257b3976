// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"net"
	"net/netip"
	"os"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"ferrite/internal/udpbatch"
)

// onFakeClock runs a test in a synctest bubble. The clock of a bubble stands still while a goroutine waits on a real socket, so the
// engines and simulators that the test starts with started and fleet exchange their datagrams in memory.
func onFakeClock(t *testing.T, test func(*testing.T)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		networks.Store(t, &network{})
		defer networks.Delete(t)
		test(t)
	})
}

// networks maps each test that runs on a fake clock to its network.
var networks sync.Map

// networkOf returns nil for a test that uses real sockets.
func networkOf(t testing.TB) *network {
	v, _ := networks.Load(t)
	n, _ := v.(*network)
	return n
}

// network is UDP in memory. A socket receives what is sent to its port at any address, as one that is bound to 0.0.0.0 does.
type network struct {
	mu      sync.Mutex
	sockets []*socket // by port, from 1
}

func (n *network) open() *socket {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := &socket{
		network: n, addr: netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), uint16(len(n.sockets)+1)),
		in: make(chan datagram, 4096), rearmed: make(chan struct{}, 1), closed: make(chan struct{}),
	}
	n.sockets = append(n.sockets, s)
	return s
}

func (n *network) send(from, to netip.AddrPort, data []byte) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if i := int(to.Port()) - 1; i >= 0 && i < len(n.sockets) {
		select {
		case n.sockets[i].in <- datagram{from, to, slices.Clone(data)}:
		default: // The receive buffer is full.
		}
	}
}

type datagram struct {
	from, to netip.AddrPort
	data     []byte
}

// socket is both an engine.Socket and a sim.Socket. It has one reader.
type socket struct {
	network *network
	addr    netip.AddrPort
	in      chan datagram
	rearmed chan struct{} // signals a new deadline
	closed  chan struct{}

	mu       sync.Mutex
	deadline time.Time
}

func (s *socket) next() (datagram, error) {
	for {
		var expired <-chan time.Time
		s.mu.Lock()
		deadline := s.deadline
		s.mu.Unlock()
		if !deadline.IsZero() {
			// A past deadline wins, as on a real socket. It gets no timer: with -race, Go 1.26 can crash when two goroutines of a
			// bubble select on timers that are due already.
			if !time.Now().Before(deadline) {
				return datagram{}, os.ErrDeadlineExceeded
			}
			expired = time.After(time.Until(deadline))
		}
		select {
		case d := <-s.in:
			return d, nil
		case <-expired:
			return datagram{}, os.ErrDeadlineExceeded
		case <-s.closed:
			return datagram{}, net.ErrClosed
		case <-s.rearmed:
		}
	}
}

func (s *socket) SetReadDeadline(t time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.deadline = t
	select {
	case s.rearmed <- struct{}{}:
	default:
	}
	return nil
}

func (s *socket) ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error) {
	d, err := s.next()
	return copy(b, d.data), d.from, err
}

func (s *socket) WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error) {
	s.network.send(s.addr, to, b)
	return len(b), nil
}

func (s *socket) Recv(b *udpbatch.Batch) (int, error) {
	d, err := s.next()
	if err != nil {
		return 0, err
	}
	b.Msgs[0].Set(d.from, d.to.Addr(), d.data)
	return 1, nil
}

func (s *socket) Send(b *udpbatch.Batch, n int) error {
	for i := range n {
		s.SendOne(&b.Msgs[i])
	}
	return nil
}

func (s *socket) SendOne(m *udpbatch.Msg) {
	s.network.send(netip.AddrPortFrom(m.Local, s.addr.Port()), m.Peer, m.Data())
}

func (s *socket) LocalAddr() netip.AddrPort { return s.addr }

func (s *socket) Close() error {
	close(s.closed)
	return nil
}
