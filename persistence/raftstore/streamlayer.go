// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"fmt"
	"net"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/persistence/datadir"
)

// layer adapts the port to raft.StreamLayer; addresses are member ids.
type layer struct{ *port }

var _ raft.StreamLayer = layer{}

// Accept implements net.Listener.
func (l layer) Accept() (net.Conn, error) {
	select {
	case c := <-l.raft:
		return c, nil
	case <-l.done:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (l layer) Close() error {
	l.once.Do(func() { close(l.done) })
	return l.ln.Close()
}

// Addr implements net.Listener: the member's id, whatever its address is.
func (l layer) Addr() net.Addr { return memberAddr(l.s.id) }

// Dial implements raft.StreamLayer. On the leader it waits for a dead member to return: raft would back off for up to ten seconds, and a
// returning member would lack the log that long. A candidate dials again in each election, so it waits only briefly, or dials to dead
// members would pile up while there is no quorum.
func (l layer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	for began := time.Now(); ; {
		if at, ok := l.s.cfg.Net.Address(datadir.MemberName(raft.ServerID(address))); ok {
			c, err := l.dial(string(address), at, lineRaft, timeout)
			if err != nil {
				return nil, err
			}
			return l.holdForRaft(c)
		}
		if r := l.of.Load(); (r == nil || r.State() != raft.Leader) && time.Since(began) > voteWait {
			return nil, fmt.Errorf("conductor %s is not a live member", datadir.MemberName(raft.ServerID(address)))
		}
		select {
		case <-l.ending:
			return nil, net.ErrClosed
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// voteWait is how long a member that does not lead waits for another one to be alive.
const voteWait = 500 * time.Millisecond

type memberAddr string

func (memberAddr) Network() string  { return "ferrite" }
func (a memberAddr) String() string { return string(a) }
