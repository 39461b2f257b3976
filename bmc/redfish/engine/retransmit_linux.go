// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"net"
	"time"

	"golang.org/x/sys/unix"
)

// limitRetransmission makes the kernel give up data that stays unacknowledged for some time.
func limitRetransmission(c net.Conn, limit time.Duration) {
	onSocket(c, func(fd int) {
		_ = unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(min(limit, time.Hour).Milliseconds()))
	})
}

// unacknowledged returns how many written bytes the kernel still holds; 0 if it does not say.
func unacknowledged(c net.Conn) (n int) {
	onSocket(c, func(fd int) { n, _ = unix.IoctlGetInt(fd, unix.SIOCOUTQ) })
	return n
}

func onSocket(c net.Conn, do func(fd int)) {
	if tcp, ok := c.(*net.TCPConn); ok {
		if raw, err := tcp.SyscallConn(); err == nil {
			_ = raw.Control(func(fd uintptr) { do(int(fd)) }) // it fails only on a closed connection
		}
	}
}
