// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"crypto/tls"
	"net"
	"time"
)

// Net is a conductor's part in a log of several members. A Config without one is a log of its own, without a port.
type Net struct {
	// Listener is the log's port. The store closes it.
	Listener net.Listener
	// Address tells where the log's port of a member is (by gossip). It is asked for each connection, so that members may
	// come back elsewhere.
	Address func(name string) (hostPort string, ok bool)
	// Dial connects to a member's log's port; nil = over TCP as the network is.
	Dial func(ctx context.Context, hostPort string) (net.Conn, error)
	// Live lists the members that are alive by gossip, this one included. The log's leader takes them in, and replaces
	// voters that are not among them.
	Live func() []string
	// Bootstrap begins a new log with this member as its only voter, if the folder has none. Without it a new folder waits
	// to be taken in by the leader of a log that exists.
	Bootstrap bool
	// TLS gives what a new connection is made with, in both directions and with certificates on both sides: these are renewed
	// while the log runs. nil = plain TCP.
	TLS func() *tls.Config
	// Stop ends the waiting for a log at the start; nil = nothing does.
	Stop <-chan struct{}
	// Patience is how long the silence of a leader lasts before others stand; 0 = 500 ms.
	Patience time.Duration
	// Grace is how long a voter may be away before another member takes its place, and how long a start among strangers waits
	// for members of its own log; 0 = 10 s.
	Grace time.Duration
	// Version of this binary, for the list of members.
	Version string
	// Settings are those of this conductor that all must have alike; Differ holds a newcomer's against them and words the
	// difference for it and for us, "" = there is none (L4). A member that differs is not taken in. nil = nothing is compared.
	Settings []byte
	Differ   func(theirs []byte) (told, tell string)
}

func (n *Net) grace() time.Duration {
	if n.Grace == 0 {
		return 10 * time.Second
	}
	return n.Grace
}

func (n *Net) connect(at string, timeout time.Duration) (net.Conn, error) {
	if n.Dial == nil {
		return net.DialTimeout("tcp", at, timeout)
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return n.Dial(ctx, at)
}
