// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"time"
)

// Net configures a member of a replicated log. Without it the log is standalone and has no port.
type Net struct {
	// Listener is the log's port. The store closes it.
	Listener net.Listener
	// Address returns a member's log address from gossip. It is called for each connection, so members may change their address.
	Address func(name string) (hostPort string, ok bool)
	// Dial connects to a member's log's port; nil = a plain TCP dial.
	Dial func(ctx context.Context, hostPort string) (net.Conn, error)
	// Live lists the members that are alive by gossip, this one included. The log's leader admits them, and replaces voters that are not
	// among them.
	Live func() []string
	// Outdated reports whether gossip shows a conductor with a release that is too old to take part. It is not among Live. May be nil.
	Outdated func(name string) bool
	// Drained reports whether a member has given its nodes away, and so should not be handed the lead. May be nil.
	Drained func(name string) bool
	// Stranded lists the live members whose data folder has no log, and those that have a log but no leader. It serves advice only, and
	// may be nil.
	Stranded func() (empty, leaderless []string)
	// LowDisks lists the live members whose disks are nearly full. It serves advice only, and may be nil.
	LowDisks func() []string
	// Warnings returns what the list of members should show about this one, whichever member is asked. May be nil.
	Warnings func() []string
	// Introduced answers another member's Members.Introduce. It must neither wait nor keep the argument. May be nil.
	Introduced func(introduction []byte) []byte
	// Bootstrap begins a new log with this member as its only voter, if the folder has none. Without it a new folder waits to be admitted by
	// the leader of an existing log.
	Bootstrap bool
	// Founders are the conductors that a new log begins with. The cluster version does not rise while one of them has yet to be admitted.
	Founders []string
	// TLS returns the mutual TLS configuration for each new connection, inbound or outbound, so certificates can be renewed at runtime. nil =
	// plain TCP.
	TLS func() *tls.Config
	// Stop cancels the wait for a log at startup; may be nil.
	Stop <-chan struct{}
	// Patience is how long a leader may be silent before followers start an election; 0 = 500 ms.
	Patience time.Duration
	// Grace is how long a voter may be away before another member takes its place, and how long a starting member that sees only other
	// clusters waits for its own peers; 0 = 10 s.
	Grace time.Duration
	// Version of this binary, for the list of members.
	Version string
	// Settings must be equal on all members. Differ compares a new member's settings with them and describes the difference for each side, ""
	// = none (L4). A member that differs is refused. nil = no comparison.
	Settings []byte
	Differ   func(theirs []byte) (told, tell string)
}

func (n *Net) grace() time.Duration {
	if n.Grace == 0 {
		return 10 * time.Second
	}
	return n.Grace
}

// address is Address with an error.
func (n *Net) address(name string) (string, error) {
	at, live := n.Address(name)
	if !live {
		return "", fmt.Errorf("conductor %s is not a live member", name)
	}
	return at, nil
}

func (n *Net) connect(at string, timeout time.Duration) (net.Conn, error) {
	if n.Dial == nil {
		return net.DialTimeout("tcp", at, timeout)
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return n.Dial(ctx, at)
}

func (n *Net) outdated(name string) bool { return n != nil && n.Outdated != nil && n.Outdated(name) }

func (n *Net) warnings() []string {
	if n.Warnings == nil {
		return nil
	}
	return n.Warnings()
}
