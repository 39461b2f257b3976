// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package clustertest

import (
	"errors"
	"io"
	"net"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
)

// Gossip is an in-memory gossip network. The real memberlist runs over it, so a synctest bubble controls its time. Any direction
// between two members can be cut, and a member can be paused as by SIGSTOP: its incoming and outgoing traffic waits.
type Gossip struct {
	mu     sync.Mutex // guards below
	at     map[string]*gossipEnd
	cut    map[[2]string]bool
	paused map[string]chan struct{} // closed on resume
	port   int
}

// NewGossip makes a Gossip without members.
func NewGossip() *Gossip {
	return &Gossip{at: map[string]*gossipEnd{}, cut: map[[2]string]bool{}, paused: map[string]chan struct{}{}, port: 20000}
}

// Cut blocks or unblocks traffic from one address to another.
func (g *Gossip) Cut(from, to string, yes bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.cut[[2]string{from, to}] = yes
}

// Pause suspends or resumes all traffic of an address.
func (g *Gossip) Pause(addr string, yes bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch on := g.paused[addr]; {
	case yes && on == nil:
		g.paused[addr] = make(chan struct{})
	case !yes && on != nil:
		close(on)
		delete(g.paused, addr)
	}
}

// pace waits while an address is paused; false = done came first.
func (g *Gossip) pace(addr string, done <-chan struct{}) bool {
	for {
		g.mu.Lock()
		on := g.paused[addr]
		g.mu.Unlock()
		if on == nil {
			return true
		}
		select {
		case <-on:
		case <-done:
			return false
		}
	}
}

// end returns the endpoint at address to as seen from address from, nil = unreachable.
func (g *Gossip) end(from, to string) *gossipEnd {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.cut[[2]string{from, to}] {
		return nil
	}
	return g.at[to]
}

// Listen creates a member's endpoint; port 0 = any. It fits cluster.Config's Through.
func (g *Gossip) Listen(host string, port int) (memberlist.Transport, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if port == 0 {
		g.port++
		port = g.port
	}
	addr := net.JoinHostPort(host, strconv.Itoa(port))
	if g.at[addr] != nil {
		return nil, errors.New(addr + " is taken")
	}
	e := &gossipEnd{
		gossip: g, ip: net.ParseIP(host), port: port, addr: addr, in: make(chan any, 1024),
		packets: make(chan *memberlist.Packet), streams: make(chan net.Conn), done: make(chan struct{}),
	}
	g.at[addr] = e
	e.running.Go(e.receive)
	return e, nil
}

// gossipEnd is one member's end; it is memberlist's Transport.
type gossipEnd struct {
	gossip  *Gossip
	ip      net.IP
	port    int
	addr    string
	in      chan any // *memberlist.Packet and net.Conn, as they come
	packets chan *memberlist.Packet
	streams chan net.Conn
	done    chan struct{}
	once    sync.Once
	running sync.WaitGroup
}

var _ memberlist.Transport = (*gossipEnd)(nil)

// Network and String make it a net.Addr.
func (e *gossipEnd) Network() string { return "memory" }
func (e *gossipEnd) String() string  { return e.addr }

// receive delivers incoming traffic unless the member is paused.
func (e *gossipEnd) receive() {
	for {
		select {
		case <-e.done:
			return
		case x := <-e.in:
			if !e.gossip.pace(e.addr, e.done) {
				return
			}
			switch x := x.(type) {
			case *memberlist.Packet:
				select {
				case e.packets <- x:
				case <-e.done:
					return
				}
			case net.Conn:
				select {
				case e.streams <- x:
				case <-e.done:
					return
				}
			}
		}
	}
}

// put queues x, or drops it when the queue is full, as a network does.
func (e *gossipEnd) put(x any) bool {
	select {
	case e.in <- x:
		return true
	default:
		return false
	}
}

// FinalAdvertiseAddr implements memberlist.Transport.
func (e *gossipEnd) FinalAdvertiseAddr(string, int) (net.IP, int, error) { return e.ip, e.port, nil }

// WriteTo implements memberlist.Transport.
func (e *gossipEnd) WriteTo(b []byte, addr string) (time.Time, error) {
	if !e.gossip.pace(e.addr, e.done) {
		return time.Time{}, net.ErrClosed
	}
	if far := e.gossip.end(e.addr, addr); far != nil {
		far.put(&memberlist.Packet{Buf: append([]byte(nil), b...), From: e, Timestamp: time.Now()})
	}
	return time.Now(), nil
}

// PacketCh implements memberlist.Transport.
func (e *gossipEnd) PacketCh() <-chan *memberlist.Packet { return e.packets }

// StreamCh implements memberlist.Transport.
func (e *gossipEnd) StreamCh() <-chan net.Conn { return e.streams }

// DialTimeout implements memberlist.Transport. To connect takes both directions.
func (e *gossipEnd) DialTimeout(addr string, wait time.Duration) (net.Conn, error) {
	if !e.gossip.pace(e.addr, e.done) {
		return nil, net.ErrClosed
	}
	far := e.gossip.end(e.addr, addr)
	if far == nil || e.gossip.end(addr, e.addr) == nil {
		select {
		case <-time.After(wait):
		case <-e.done:
		}
		return nil, errors.New("no way to " + addr)
	}
	there, back := newPipe(), newPipe()
	if !far.put(&conn{near: far, far: e, in: there, out: back}) {
		return nil, errors.New(addr + " takes no connections")
	}
	return &conn{near: e, far: far, in: back, out: there}, nil
}

// Shutdown implements memberlist.Transport.
func (e *gossipEnd) Shutdown() error {
	e.once.Do(func() {
		e.gossip.mu.Lock()
		delete(e.gossip.at, e.addr)
		e.gossip.mu.Unlock()
		close(e.done)
	})
	e.running.Wait()
	return nil
}

// pipe is one direction of a connection.
type pipe struct {
	mu     sync.Mutex // guards below
	b      []byte
	closed bool
	more   chan struct{} // holds 1
}

func newPipe() *pipe { return &pipe{more: make(chan struct{}, 1)} }

// add appends bytes; none = end of stream.
func (p *pipe) add(b []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.b = append(p.b, b...)
	p.closed = p.closed || len(b) == 0
	select {
	case p.more <- struct{}{}:
	default:
	}
}

// conn is one end of a connection.
type conn struct {
	near, far *gossipEnd
	in, out   *pipe

	mu    sync.Mutex // guards below
	until time.Time
}

// Read implements net.Conn.
func (c *conn) Read(b []byte) (int, error) {
	c.mu.Lock()
	until := c.until
	c.mu.Unlock()
	var late <-chan time.Time
	if !until.IsZero() {
		t := time.NewTimer(time.Until(until))
		defer t.Stop()
		late = t.C
	}
	for {
		if !c.near.gossip.pace(c.near.addr, c.near.done) {
			return 0, net.ErrClosed
		}
		c.in.mu.Lock()
		n, closed := copy(b, c.in.b), c.in.closed
		c.in.b = c.in.b[n:]
		c.in.mu.Unlock()
		switch {
		case n > 0:
			return n, nil
		case closed:
			return 0, io.EOF
		}
		select {
		case <-c.in.more:
		case <-late:
			return 0, os.ErrDeadlineExceeded
		case <-c.near.done:
			return 0, net.ErrClosed
		case <-c.far.done:
			return 0, io.EOF
		}
	}
}

// Write implements net.Conn: it never waits, and what is cut off is lost.
func (c *conn) Write(b []byte) (int, error) {
	if !c.near.gossip.pace(c.near.addr, c.near.done) {
		return 0, net.ErrClosed
	}
	if len(b) > 0 && c.near.gossip.end(c.near.addr, c.far.addr) != nil {
		c.out.add(b)
	}
	return len(b), nil
}

// Close implements net.Conn.
func (c *conn) Close() error {
	c.out.add(nil)
	return nil
}

// LocalAddr implements net.Conn.
func (c *conn) LocalAddr() net.Addr { return c.near }

// RemoteAddr implements net.Conn.
func (c *conn) RemoteAddr() net.Addr { return c.far }

// SetDeadline implements net.Conn, for what is read from now on.
func (c *conn) SetDeadline(at time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.until = at
	return nil
}

// SetReadDeadline implements net.Conn.
func (c *conn) SetReadDeadline(at time.Time) error { return c.SetDeadline(at) }

// SetWriteDeadline implements net.Conn: a write never waits.
func (c *conn) SetWriteDeadline(time.Time) error { return nil }
