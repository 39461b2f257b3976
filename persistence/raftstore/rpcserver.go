// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/internal/netutil/rawtcp"
	"ferrite/persistence/datadir"
	"ferrite/persistence/raftstore/internal/progress"
)

// port is the log's port: connections of both kinds.
type port struct {
	s     *Store
	ln    net.Listener
	of    atomic.Pointer[raft.Raft] // the raft instance that it serves; nil = not started
	raft  chan net.Conn
	done  chan struct{}
	once  sync.Once
	ended sync.WaitGroup

	ending chan struct{} // closed to stop waiting for absent members
	gone   sync.Once

	kept    keptLines
	carrier Carrier

	raftConns sync.Map // its keys are the open *heldConn
	older     sync.Map // the hello of each peer that does not know the newest cluster version, by open connection

	mu    sync.Mutex        // guards conns
	conns map[net.Conn]bool // the connections for calls
}

func newPort(s *Store) *port {
	p := &port{s: s, ln: s.cfg.Net.Listener, raft: make(chan net.Conn), done: make(chan struct{}), ending: make(chan struct{}), conns: map[net.Conn]bool{}}
	p.kept.to, p.carrier.p = map[string]*keptLine{}, p
	return p
}

// begin starts accepting connections.
func (p *port) begin() { p.ended.Go(p.accept) }

func (p *port) accept() {
	for {
		c, err := p.ln.Accept()
		if err != nil {
			select {
			case <-p.done:
				return
			case <-time.After(20 * time.Millisecond): // out of descriptors: wait for others to close
			}
			if errors.Is(err, net.ErrClosed) {
				return
			}
			continue
		}
		if !p.spawn(func() { p.greet(rawtcp.Wrap(c)) }) {
			_ = c.Close()
		}
	}
}

// greet runs the handshake and accepts or refuses a connection.
func (p *port) greet(c net.Conn) {
	_ = c.SetDeadline(time.Now().Add(helloTime))
	c, ok := p.secure(c)
	if !ok {
		return
	}
	var kind [1]byte
	var theirs hello
	if _, err := io.ReadFull(c, kind[:]); err != nil {
		_ = c.Close()
		return
	}
	if kind[0] == tlsRecord && p.s.cfg.Net.TLS == nil {
		p.unsecured(c)
		return
	}
	if err := readJSON(c, &theirs); err != nil {
		_ = c.Close()
		return
	}
	mine := p.s.hello()
	why := checkNewcomer(mine, theirs)
	if kind[0] == lineRaft {
		var err error
		if mine, why, err = p.s.Members.adoptCluster(theirs); err != nil {
			p.s.log.Error("the cluster that this conductor joins cannot be noted in the data folder", "dir", p.s.cfg.Dir, "err", err, "do", datadir.Remedy(err))
			_ = c.Close()
			return
		}
	}
	mine.Refused = why.text
	err := writeJSON(c, mine)
	if why.kind != compatible { // the peer has the refusal, so this member may exit
		p.s.Members.noteIncompatible(theirs, why, c.RemoteAddr().String())
	} else {
		p.s.Members.incompatible.forget(theirs)
	}
	if err != nil || why.kind != compatible {
		_ = c.Close()
		return
	}
	_ = c.SetDeadline(time.Time{})
	p.noteVersion(c, theirs)
	if kind[0] == lineCall {
		p.serve(c)
		return
	}
	h, err := p.holdForRaft(c)
	if err != nil {
		return
	}
	select {
	case p.raft <- h:
	case <-p.done:
		_ = h.Close()
	}
}

// heldConn is one of raft's connections, in either direction. The port closes it before raft shuts down, because raft would wait for a
// transfer that is slow or has stalled.
type heldConn struct {
	net.Conn
	p *port
}

// holdForRaft registers a connection for closeRaftConns. It closes the connection if the port is ending.
func (p *port) holdForRaft(c net.Conn) (net.Conn, error) {
	h := &heldConn{c, p}
	p.raftConns.Store(h, nil)
	if isClosed(p.ending) {
		_ = h.Close()
		return nil, net.ErrClosed
	}
	return h, nil
}

// Close implements net.Conn.
func (h *heldConn) Close() error {
	h.p.raftConns.Delete(h)
	h.p.older.Delete(h.Conn)
	return h.Conn.Close()
}

func (p *port) closeRaftConns() {
	for h := range p.raftConns.Range {
		_ = h.(*heldConn).Close()
	}
}

// dial opens a connection to a member at an address. For calls, its name may stand for its id.
func (p *port) dial(id, at string, kind byte, timeout time.Duration) (net.Conn, error) {
	name := datadir.MemberName(raft.ServerID(id))
	c, err := p.s.cfg.Net.connect(at, timeout)
	if err != nil {
		return nil, err
	}
	if c = rawtcp.Wrap(c); kind == lineRaft {
		c = progress.Follow(c)
	}
	if p.s.cfg.Net.TLS != nil {
		t := p.s.cfg.Net.TLS().Clone()
		if t.ServerName == "" {
			t.ServerName, _, _ = net.SplitHostPort(at)
		}
		c = tls.Client(c, t)
	}
	_ = c.SetDeadline(time.Now().Add(max(timeout, helloTime)))
	if over, ok := c.(*tls.Conn); ok {
		err = over.Handshake()
	}
	if err == nil {
		_, err = c.Write([]byte{kind})
	}
	if err == nil {
		err = writeJSON(c, p.s.hello())
	}
	var theirs hello
	if err == nil {
		err = readJSON(c, &theirs)
	}
	if trouble := (*unsafe)(nil); errors.As(named(err), &trouble) {
		err = fmt.Errorf("%s at %s: %w", name, at, trouble)
		if kind == lineRaft && p.s.logged.due(name+trouble.text) {
			p.s.log.Warn("a conductor cannot be contacted", "name", name, "address", at, "reason", trouble.text)
		}
	}
	if err == nil && theirs.Refused != "" {
		why := checkPeer(theirs, p.s.hello()).mirrored()
		why.text = theirs.Refused
		p.s.Members.noteIncompatible(theirs, why, at)
		err = &Refused{Peer: name + " at " + at, Reason: theirs.Refused}
	}
	if err == nil && theirs.Name != name {
		err = fmt.Errorf("at %s is conductor %s, wanted %s", at, theirs.Name, name)
	}
	if err == nil && kind == lineRaft && theirs.ID != id { // messages for a former member id must not reach its successor
		err = fmt.Errorf("at %s is %s, wanted its former self %s", at, theirs.ID, id)
	}
	if err != nil {
		_ = c.Close()
		return nil, err
	}
	p.s.Members.incompatible.forget(theirs)
	_ = c.SetDeadline(time.Time{})
	p.noteVersion(c, theirs)
	return c, nil
}

// end cancels all waits for members and all of raft's transfers, so that raft can shut down.
func (p *port) end() {
	p.gone.Do(func() { close(p.ending) })
	p.closeRaftConns()
}

func (p *port) close() {
	p.end()
	_ = p.ln.Close()
	p.mu.Lock()
	p.once.Do(func() { close(p.done) })
	for c := range p.conns {
		_ = c.Close()
	}
	p.mu.Unlock()
	p.ended.Wait()
}

func (p *port) closed() bool { return isClosed(p.done) }

// spawn runs f, which close waits for; false = the port is closed.
func (p *port) spawn(f func()) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed() {
		return false
	}
	p.ended.Go(f)
	return true
}

// hold registers a connection to be closed with the port; false = the port is closed.
func (p *port) hold(c net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed() {
		return false
	}
	p.conns[c] = true
	return true
}

func (p *port) drop(c net.Conn) {
	_ = c.Close()
	p.older.Delete(c)
	p.mu.Lock()
	delete(p.conns, c)
	p.mu.Unlock()
}
