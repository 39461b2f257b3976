// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package link

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

const (
	packet = 16 << 10              // bytes that cross the link at a time
	slack  = 10 * time.Millisecond // of unused time may be made up for, because sleeps last longer than asked
)

// Link is a cluster.Cable.
type Link struct {
	own, slow     string
	bitsPerSecond float64
	bytes         atomic.Uint64

	mu   sync.Mutex
	free time.Time // when the bytes so far have crossed
}

// New returns the cable of the conductor at host own, in a cluster whose host slow is behind a link of the given speed.
func New(own, slow string, bitsPerSecond float64) *Link {
	return &Link{own: own, slow: slow, bitsPerSecond: bitsPerSecond}
}

// Bytes returns how much the slow host was sent over the connections that this conductor dialed.
func (l *Link) Bytes() uint64 { return l.bytes.Load() }

// Dial implements cluster.Cable.
func (l *Link) Dial(ctx context.Context, address string) (net.Conn, error) {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	if host, _, _ := net.SplitHostPort(address); host == l.slow { // it was dialed, so it has a host
		return sender{c, l}, nil
	}
	if l.own == l.slow {
		return receiver{c, l}, nil
	}
	return c, nil
}

// Lost implements cluster.Cable: no datagram is lost.
func (*Link) Lost(string) bool { return false }

// Relay implements cluster.Cable: callers that dial by themselves bypass the link.
func (*Link) Relay(address string) (string, error) { return address, nil }

// cross counts bytes and waits for as long as they take.
func (l *Link) cross(bytes int) {
	l.bytes.Add(uint64(bytes))
	l.mu.Lock()
	if earliest := time.Now().Add(-slack); l.free.Before(earliest) {
		l.free = earliest
	}
	l.free = l.free.Add(time.Duration(float64(8*bytes) / l.bitsPerSecond * float64(time.Second)))
	wait := time.Until(l.free)
	l.mu.Unlock()
	time.Sleep(wait)
}

// sender is a connection to the slow host.
type sender struct {
	net.Conn
	link *Link
}

func (c sender) Write(p []byte) (written int, err error) {
	for written < len(p) && err == nil {
		var n int
		n, err = c.Conn.Write(p[written:min(written+packet, len(p))])
		c.link.cross(n)
		written += n
	}
	return written, err
}

// receiver is a connection of the slow host.
type receiver struct {
	net.Conn
	link *Link
}

func (c receiver) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p[:min(len(p), packet)])
	c.link.cross(n)
	return n, err
}
