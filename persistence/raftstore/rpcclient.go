// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/persistence"
	"ferrite/persistence/datadir"
)

// line is a connection on which calls are made; answers come in any order.
type line struct {
	to   string
	conn net.Conn
	out  chan []byte
	done chan struct{}

	mu      sync.Mutex // guards below
	next    uint64
	pending map[uint64]func([]byte, error)
	broken  bool
}

// open connects to a member.
func (p *port) open(to string, timeout time.Duration) (*line, error) {
	at, err := p.s.cfg.Net.address(datadir.MemberName(raft.ServerID(to)))
	if err != nil {
		return nil, err
	}
	return p.openAt(to, at, timeout)
}

func (p *port) openAt(to, at string, timeout time.Duration) (*line, error) {
	c, err := p.dial(to, at, lineCall, timeout)
	if err != nil {
		return nil, err
	}
	if !p.hold(c) {
		_ = c.Close()
		return nil, persistence.ErrClosed
	}
	l := &line{to: to, conn: c, out: make(chan []byte, 4*groupSize), done: make(chan struct{}), pending: map[uint64]func([]byte, error){}}
	p.ended.Go(func() { pump(c, l.out, l.done); l.end() })
	p.ended.Go(func() {
		_ = frames(c, func(corr uint64, _ byte, body []byte) {
			l.mu.Lock()
			done := l.pending[corr]
			delete(l.pending, corr)
			l.mu.Unlock()
			if done != nil {
				done(body, nil)
			}
		})
		l.end()
		p.drop(c)
	})
	return l, nil
}

// end closes the connection. Pending calls fail with an unknown outcome.
func (l *line) end() {
	l.mu.Lock()
	if l.broken {
		l.mu.Unlock()
		return
	}
	l.broken = true
	pending := l.pending
	l.pending = nil
	close(l.done)
	l.mu.Unlock()
	_ = l.conn.Close()
	for _, done := range pending {
		done(nil, errLost)
	}
}

// retireTime is how long a line that takes no more calls waits for its last answers.
const retireTime = 2 * time.Second

// retire ends a line when its last call is answered, or soon.
func (p *port) retire(l *line) {
	if !p.spawn(func() {
		defer l.end()
		tick := time.NewTicker(5 * time.Millisecond)
		defer tick.Stop()
		for end := time.Now().Add(retireTime); time.Now().Before(end); {
			l.mu.Lock()
			idle := len(l.pending) == 0
			l.mu.Unlock()
			if idle {
				return
			}
			select {
			case <-tick.C:
			case <-l.done:
				return
			case <-p.done:
				return
			}
		}
	}) {
		l.end()
	}
}

func (l *line) alive() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !l.broken
}

// send makes a call; done is called once. An error means that nothing was sent.
func (l *line) send(kind byte, body []byte, done func([]byte, error)) error {
	l.mu.Lock()
	if l.broken {
		l.mu.Unlock()
		return errNotLeader
	}
	l.next++
	corr := l.next
	l.pending[corr] = done
	l.mu.Unlock()
	select {
	case l.out <- frame(corr, kind, body):
	case <-l.done: // end has called done, or will
	}
	return nil
}

// ask is a synchronous send.
func (l *line) ask(ctx context.Context, kind byte, body []byte) ([]byte, error) {
	type answer struct {
		b   []byte
		err error
	}
	ch := make(chan answer, 1)
	if err := l.send(kind, body, func(b []byte, err error) { ch <- answer{append([]byte(nil), b...), err} }); err != nil {
		return nil, err
	}
	select {
	case a := <-ch:
		return a.b, a.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// callTime bounds a single call to a member.
const callTime = 5 * time.Second

// call makes one call on a connection of its own.
func (s *Store) call(ctx context.Context, name string, kind byte, body []byte) ([]byte, error) {
	l, err := s.port.open(name, time.Second)
	if err != nil {
		return nil, err
	}
	defer l.end()
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	return l.ask(ctx, kind, body)
}
