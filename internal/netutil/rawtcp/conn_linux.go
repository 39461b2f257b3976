// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !race

package rawtcp

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// maxRaw bounds the bytes of one raw call, because the garbage collector cannot stop the world during one.
const maxRaw = 64 << 10

type conn struct {
	*net.TCPConn
	raw syscall.RawConn
}

// Wrap returns a connection that behaves like c and has all its methods. Connections other than TCP are returned as they are.
func Wrap(c net.Conn) net.Conn {
	if tcp, ok := c.(*net.TCPConn); ok {
		if raw, err := tcp.SyscallConn(); err == nil {
			return &conn{tcp, raw}
		}
	}
	return c
}

// Read implements net.Conn.
func (c *conn) Read(p []byte) (int, error) {
	if len(p) == 0 || len(p) > maxRaw {
		return c.TCPConn.Read(p)
	}
	x := newCall(syscall.SYS_READ, p)
	defer x.free()
	if err := c.raw.Read(x.try); err != nil || x.errno != 0 {
		return 0, c.failure("read", err, x.errno)
	}
	if x.done == 0 {
		return 0, io.EOF
	}
	return x.done, nil
}

// Write implements net.Conn.
func (c *conn) Write(p []byte) (int, error) {
	if len(p) == 0 || len(p) > maxRaw {
		return c.TCPConn.Write(p)
	}
	x := newCall(syscall.SYS_WRITE, p)
	defer x.free()
	if err := c.raw.Write(x.try); err != nil || x.errno != 0 {
		return x.done, c.failure("write", err, x.errno)
	}
	return x.done, nil
}

// failure returns the error that package net would.
func (c *conn) failure(op string, waiting error, errno syscall.Errno) error {
	cause := os.NewSyscallError(op, errno)
	if waiting != nil {
		cause = errors.Unwrap(waiting)
	}
	return &net.OpError{Op: op, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: cause}
}

// call is one Read, Write or Readable. Calls are pooled, because a closure would allocate.
type call struct {
	trap  uintptr
	p     []byte
	done  int
	errno syscall.Errno
	try   func(fd uintptr) bool // attempt, bound once
	look  func(fd uintptr)      // poll, likewise
}

var calls = sync.Pool{New: func() any {
	x := new(call)
	x.try = x.attempt
	x.look = x.poll
	return x
}}

func newCall(trap uintptr, p []byte) *call {
	x := calls.Get().(*call)
	x.trap, x.p = trap, p
	return x
}

func (x *call) free() {
	*x = call{try: x.try, look: x.look}
	calls.Put(x)
}

// attempt returns false if the call must wait for the socket.
func (x *call) attempt(fd uintptr) bool {
	for {
		rest := x.p[x.done:]
		n, _, errno := syscall.RawSyscall(x.trap, fd, uintptr(unsafe.Pointer(&rest[0])), uintptr(len(rest)))
		switch errno {
		case 0:
			if x.done += int(n); x.trap == syscall.SYS_READ || x.done == len(x.p) {
				return true
			}
		case syscall.EINTR:
		case syscall.EAGAIN:
			return false
		default:
			x.errno = errno
			return true
		}
	}
}

// Readable reports whether a Read of a connection from Wrap would return at once, with data, an error or the end of the stream.
func Readable(c net.Conn) bool {
	wrapped, ok := c.(*conn)
	if !ok {
		return false
	}
	x := newCall(syscall.SYS_PPOLL, nil)
	defer x.free()
	return wrapped.raw.Control(x.look) != nil || x.done > 0
}

// poll counts the socket as done if it is readable.
func (x *call) poll(fd uintptr) {
	socket := unix.PollFd{Fd: int32(fd), Events: unix.POLLIN}
	var noWait syscall.Timespec
	n, _, errno := syscall.RawSyscall6(x.trap, uintptr(unsafe.Pointer(&socket)), 1, uintptr(unsafe.Pointer(&noWait)), 0, 0, 0)
	if errno == 0 {
		x.done = int(n)
	}
}
