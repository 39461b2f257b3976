// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package socket

import (
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"ferrite/httpapi/internal/limits"
)

const (
	minFileBytes    = 8 << 10 // shorter frames are cheaper to copy
	minFileWatchers = 16      // get a copy before the frame is worth a file
	frameFileLife   = time.Second
)

// frameFiles bounds the descriptors and the memory of all frame files.
var frameFiles = make(chan struct{}, 32)

// frameFile holds a frame in a memory file, so that the sockets of all watchers share its pages (ADR 39).
type frameFile struct {
	watchers atomic.Int64
	once     sync.Once
	file     *os.File // nil = could not be made
}

// send passes as much of frame to c as its socket takes without blocking, and returns that length. The caller writes the rest,
// which also reports a broken connection.
func (f *frameFile) send(c net.Conn, frame []byte) (sent int) {
	plain, ok := c.(*limits.Conn)
	if !ok || len(frame) < minFileBytes || f.watchers.Add(1) <= minFileWatchers {
		return 0
	}
	f.once.Do(func() { f.file = newFrameFile(frame) })
	tcp, ok := plain.Conn.(*net.TCPConn)
	if !ok || f.file == nil {
		return 0
	}
	from, err := f.file.SyscallConn()
	if err != nil {
		return 0
	}
	to, err := tcp.SyscallConn()
	if err != nil {
		return 0
	}
	_ = from.Control(func(file uintptr) {
		_ = to.Control(func(socket uintptr) {
			sent, _ = unix.Sendfile(int(socket), int(file), new(int64), len(frame))
		})
	})
	return max(sent, 0)
}

// newFrameFile returns a file that closes itself, or nil.
func newFrameFile(frame []byte) *os.File {
	select {
	case frameFiles <- struct{}{}:
	default:
		return nil
	}
	fd, err := unix.MemfdCreate("watch", unix.MFD_CLOEXEC)
	if err != nil {
		<-frameFiles
		return nil
	}
	file := os.NewFile(uintptr(fd), "watch")
	time.AfterFunc(frameFileLife, func() { _ = file.Close(); <-frameFiles })
	if _, err := file.Write(frame); err != nil {
		return nil
	}
	return file
}
