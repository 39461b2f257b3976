// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"io"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/persistence/state"
)

// A member that can store no entries closes raft's connections. It is then simply cut off (S7) for peers of any version, and catches up
// like any returning member when its disk is back.

// apart reports whether raft's connections are closed, because the disk is full or hangs.
func (s *Store) apart() bool { return s.fullApart.Load() || s.hung() }

// releaseCallers fails the calls that wait for this member whenever its disk begins to hang, until ctx ends. The other members would else
// wait for their answers before they turn to the next leader.
func (s *Store) releaseCallers(ctx context.Context) {
	for {
		changed := s.stalls.changed.Next()
		if s.hung() {
			s.rounds.abandon(state.NotWritten(errHung))
			s.leaderRounds.abandon(state.NotWritten(errHung))
			s.port.mu.Lock()
			calls := slices.Collect(maps.Keys(s.port.conns))
			s.port.mu.Unlock()
			for _, c := range calls {
				_ = c.Close()
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
		}
	}
}

// errApart fails raft's connections meanwhile.
var errApart = errors.New("this conductor's disk is full or hangs")

// partingLayer is raft's stream layer, without connections while the member is apart.
type partingLayer struct {
	raft.StreamLayer
	s *Store
}

// Accept implements net.Listener.
func (l partingLayer) Accept() (net.Conn, error) {
	for {
		c, err := l.StreamLayer.Accept()
		if err != nil {
			return nil, err
		}
		if !l.s.apart() {
			return partingConn{c, l.s}, nil
		}
		_ = c.Close()
	}
}

// Dial implements raft.StreamLayer.
func (l partingLayer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	if l.s.apart() {
		return nil, errApart
	}
	c, err := l.StreamLayer.Dial(address, timeout)
	if err != nil {
		return nil, err
	}
	return partingConn{c, l.s}, nil
}

type partingConn struct {
	net.Conn
	s *Store
}

// Read implements io.Reader. It ends the connection as a peer would, which raft does not log.
func (c partingConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if c.s.apart() {
		return 0, io.EOF
	}
	return n, err
}

// Write implements io.Writer. Each heartbeat that a hung leader still sent would put off the election.
func (c partingConn) Write(p []byte) (int, error) {
	if c.s.hung() {
		return 0, errApart
	}
	return c.Conn.Write(p)
}
