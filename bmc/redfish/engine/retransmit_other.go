// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package engine

import (
	"net"
	"time"
)

// limitRetransmission discards unsent data when the connection is closed, which is all that other systems offer.
func limitRetransmission(c net.Conn, _ time.Duration) {
	if tcp, ok := c.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0)
	}
}

func unacknowledged(net.Conn) int { return 0 }
