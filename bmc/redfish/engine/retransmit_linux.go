// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"net"

	"golang.org/x/sys/unix"
)

// limitRetransmission makes the kernel give up data that stays unacknowledged for 4 s. A permit has at least 5 s left when a command
// is written; without the limit TCP could deliver the command minutes later, after a takeover (S10).
func limitRetransmission(c *net.TCPConn) {
	if raw, err := c.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { _ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, 4000) })
	}
}
