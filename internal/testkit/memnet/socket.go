// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package memnet

import (
	"net"
	"net/netip"
	"os"
	"slices"
	"sync"
	"time"

	"ferrite/internal/netutil/udpbatch"
)

// ListenUDP opens a socket on a free port. It receives what is sent to that port at any address, as one that is bound to 0.0.0.0 does.
func (n *Network) ListenUDP() *Socket {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := &Socket{
		network: n, addr: netip.AddrPortFrom(loopback, n.freePort()),
		in: make(chan datagram, 4096), rearmed: make(chan struct{}, 1), closed: make(chan struct{}),
	}
	n.sockets[s.addr.Port()] = s
	return s
}

func (n *Network) send(from, to netip.AddrPort, data []byte) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if s := n.sockets[to.Port()]; s != nil {
		select {
		case s.in <- datagram{from, to, slices.Clone(data)}:
		default: // The receive buffer is full.
		}
	}
}

type datagram struct {
	from, to netip.AddrPort
	data     []byte
}

// Socket is a UDP socket of a Network, for the IPMI engine or the simulator. It has one reader.
type Socket struct {
	network *Network
	addr    netip.AddrPort
	in      chan datagram
	rearmed chan struct{} // signals a new deadline
	closed  chan struct{}
	closing sync.Once

	mu       sync.Mutex
	deadline time.Time
}

func (s *Socket) next() (datagram, error) {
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

// SetReadDeadline also ends a read that is under way.
func (s *Socket) SetReadDeadline(t time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.deadline = t
	select {
	case s.rearmed <- struct{}{}:
	default:
	}
	return nil
}

// ReadFromUDPAddrPort waits for a datagram.
func (s *Socket) ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error) {
	d, err := s.next()
	return copy(b, d.data), d.from, err
}

// WriteToUDPAddrPort sends a datagram.
func (s *Socket) WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error) {
	s.network.send(s.addr, to, b)
	return len(b), nil
}

// Recv waits for one datagram.
func (s *Socket) Recv(b *udpbatch.Batch) (int, error) {
	d, err := s.next()
	if err != nil {
		return 0, err
	}
	b.Msgs[0].Set(d.from, d.to.Addr(), d.data)
	return 1, nil
}

// Send sends the first n datagrams of a batch.
func (s *Socket) Send(b *udpbatch.Batch, n int) error {
	for i := range n {
		s.SendOne(&b.Msgs[i])
	}
	return nil
}

// SendOne sends a datagram from the local address that it names.
func (s *Socket) SendOne(m *udpbatch.Msg) {
	s.network.send(netip.AddrPortFrom(m.Local, s.addr.Port()), m.Peer, m.Data())
}

// LocalAddr has the socket's port.
func (s *Socket) LocalAddr() netip.AddrPort { return s.addr }

// Close ends a read that is under way, and all later ones.
func (s *Socket) Close() error {
	s.closing.Do(func() { close(s.closed) })
	return nil
}
