// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"ferrite/console/stream"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

const (
	ticketLife   = time.Minute
	maxTickets   = 256
	writeTimeout = time.Minute
	tcpLinger    = time.Second // after the client's EOF, so that it sees the answer to its last input
)

// ticket is the right to one TCP connection to a console.
type ticket struct {
	stream.Attachment
	from     netip.Addr
	instance string // a ticket does not outlive the node's tenant
}

// Ticket opens a port for one connection to a console and returns its tcp:// URL; "" = console_tcp is off. The request came from
// remote to local. The connection lasts while allowed returns true.
func (s *Service) Ticket(n *node.Node, a stream.Attachment, local, remote netip.Addr, allowed func() bool) (string, error) {
	if !s.cfg.TCP {
		return "", nil
	}
	if s.parsed.address.IsValid() && !s.parsed.address.IsUnspecified() {
		local = s.parsed.address
	}
	t := ticket{a, remote, n.InstanceUUID}
	s.mu.Lock()
	defer s.mu.Unlock()
	ln := s.tickets[t] // a client that polls gets the same port
	if ln == nil {
		var err error
		if ln, err = s.listen(local); err != nil {
			return "", &node.Error{Kind: node.Unavailable, Text: fmt.Sprintf(
				"No port for the console: %v. Try again in a minute, or check console.port_range and console.socat_address.", err)}
		}
		s.tickets[t] = ln
		go s.redeem(t, ln, allowed)
	}
	return "tcp://" + ln.Addr().String(), ln.SetDeadline(time.Now().Add(ticketLife))
}

// listen takes a free port, starting at a random one. It needs s.mu.
func (s *Service) listen(addr netip.Addr) (ln *net.TCPListener, err error) {
	if len(s.tickets) >= maxTickets {
		return nil, fmt.Errorf("%d ports are waiting for their connections", maxTickets)
	}
	ports := s.parsed.ports
	if len(ports) == 0 {
		ports = []uint16{0}
	}
	first := rand.N(len(ports)) // the port is no secret: the source address is the check
	for i := range ports {
		ln, err = net.ListenTCP("tcp", net.TCPAddrFromAddrPort(netip.AddrPortFrom(addr, ports[(first+i)%len(ports)])))
		if !errors.Is(err, syscall.EADDRINUSE) {
			break
		}
	}
	return ln, err
}

// accept waits for the ticket's holder and closes the port; nil = the ticket has expired.
func (s *Service) accept(t ticket, ln *net.TCPListener) net.Conn {
	stop := context.AfterFunc(s.life, func() { _ = ln.Close() })
	defer func() {
		stop()
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.tickets, t)
		_ = ln.Close()
	}()
	for {
		conn, err := ln.AcceptTCP()
		if err != nil {
			return nil
		}
		from := conn.RemoteAddr().(*net.TCPAddr).AddrPort().Addr().Unmap()
		if from == t.from || slices.ContainsFunc(s.parsed.from, func(p netip.Prefix) bool { return p.Contains(from) }) {
			_ = conn.SetWriteBuffer(stream.SendBuffer) // Write reports a closed connection
			return conn
		}
		_, _ = conn.Write(stream.MarkerLine("this port was not issued to " + from.String() + "; see console_tcp_from"))
		_ = conn.Close()
	}
}

func (s *Service) redeem(t ticket, ln *net.TCPListener, allowed func() bool) {
	defer s.recovered()
	conn := s.accept(t, ln)
	if conn == nil {
		return
	}
	defer conn.Close()
	valid := func() bool {
		n, ok := s.cfg.Node(t.Node)
		return ok && n.ConsoleEnabled && n.InstanceUUID == t.instance && n.ProvisionState != node.Deleting && allowed()
	}
	if !valid() {
		return
	}
	v, err := s.Attach(t.Attachment)
	if err != nil {
		_, _ = conn.Write(stream.MarkerLine(err.Error()))
		return
	}
	defer v.Close()
	s.audit(t.Attachment, "remote", conn.RemoteAddr().String(), "node", t.Node, "action", "console attach", "mode", t.Mode)
	s.bridge(conn, v, valid)
}

// bridge copies between a connection and a viewer until the connection ends, idles or is no longer valid.
func (s *Service) bridge(conn net.Conn, v stream.Viewer, valid func() bool) {
	ctx, cancel := context.WithCancel(s.life)
	defer cancel()
	var traffic atomic.Bool
	write := func(b []byte) {
		_ = conn.SetWriteDeadline(time.Now().Add(writeTimeout))
		if _, err := conn.Write(b); err != nil {
			cancel()
		}
	}
	var copies sync.WaitGroup
	copies.Go(func() {
		defer cancel()
		buf := make([]byte, inputChunk)
		for n, err := conn.Read(buf); err == nil; n, err = conn.Read(buf) {
			traffic.Store(true)
			if err := v.Send(ctx, stream.Command{Type: stream.InputCommand, Data: buf[:n]}); err != nil {
				write(stream.MarkerLine(err.Error()))
			}
		}
		ctxtime.Sleep(ctx, tcpLinger)
	})
	copies.Go(func() {
		for events, err := v.Next(ctx); err == nil; events, err = v.Next(ctx) {
			for _, e := range events {
				switch e.Type {
				case stream.OutputEvent:
					traffic.Store(true)
					write(e.Data)
				case stream.MarkerEvent:
					write(stream.MarkerLine(e.Text))
				}
			}
		}
	})
	for active := time.Now(); ctxtime.Sleep(ctx, time.Second) && valid(); {
		if traffic.Swap(false) {
			active = time.Now()
		} else if s.cfg.TCPIdle > 0 && time.Since(active) > s.cfg.TCPIdle {
			break
		}
	}
	cancel()
	_ = conn.Close()
	copies.Wait()
}
