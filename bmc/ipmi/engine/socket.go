// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"net/netip"
	"time"
)

// batch is how many datagrams one system call sends or receives.
const batch = 64

// past is an expired deadline, used to wake a shard that waits for packets.
var past = time.Unix(1, 0)

// transport is a shard's socket. One goroutine may receive while another sends, and any may call wake.
type transport interface {
	// receive takes what has arrived, without waiting.
	receive() (int, error)
	// arm sets the deadline of the next wait (zero = none) and forgets a wake that came before.
	arm(deadline time.Time)
	// wait waits for packets until the deadline or a wake; 0 without an error means one of these.
	wait() (int, error)
	// packet is the i-th datagram of the last receive or wait.
	packet(i int) ([]byte, netip.AddrPort)
	// room is the buffer to build the next datagram in, of rmcp.MaxPacket bytes.
	room() []byte
	// push queues the n-byte datagram built in room. It is sent with its batch, at the latest by flush.
	push(n int, to netip.AddrPort)
	flush()
	wake()
	// capacity is the size of the receive buffer in bytes, 0 = unknown.
	capacity() int
	close() error
}
