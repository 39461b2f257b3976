// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package progress

import (
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

// sendQueue returns a function that counts the bytes of a socket that its peer has not acknowledged. The count is 0 once the socket is
// closed, and for a connection that is no socket.
func sendQueue(c net.Conn) func() int {
	return func() (bytes int) {
		socket, ok := c.(syscall.Conn)
		if !ok {
			return 0
		}
		if raw, err := socket.SyscallConn(); err == nil {
			_ = raw.Control(func(fd uintptr) {
				if n, err := unix.IoctlGetUint32(int(fd), unix.SIOCOUTQ); err == nil {
					bytes = int(n)
				}
			})
		}
		return bytes
	}
}
