// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux || race

package rawtcp

import (
	"net"

	"golang.org/x/sys/unix"
)

// Wrap returns c.
func Wrap(c net.Conn) net.Conn { return c }

// Readable reports whether a Read of a connection from Wrap would return at once, with data, an error or the end of the stream.
func Readable(c net.Conn) bool {
	tcp, ok := c.(*net.TCPConn)
	if !ok {
		return false
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return true
	}

	ready := 0
	err = raw.Control(func(fd uintptr) { ready, _ = unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, 0) })
	return err != nil || ready > 0
}
