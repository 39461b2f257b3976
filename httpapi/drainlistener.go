// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net"
	"syscall"
	"time"
)

// backlogTime is how long the server drains the kernel's accept backlog after stopAccepting.
const backlogTime = 100 * time.Millisecond

// stopAccepting makes the kernel stop completing connections for a listener. A new client waits and is refused once the listener closes, so
// it knows that nothing was done. Otherwise a client in the backlog would already have sent its request when the close resets its
// connection.
func stopAccepting(ln net.Listener) bool {
	in, ok := ln.(syscall.Conn)
	if !ok {
		return false
	}
	raw, err := in.SyscallConn()
	if err != nil {
		return false
	}
	done := false
	err = raw.Control(func(fd uintptr) { done = syscall.Listen(int(fd), 0) == nil }) //nolint:gosec // a descriptor
	return err == nil && done
}
