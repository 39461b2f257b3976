// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/sys/unix"
)

// untilOutputCloses returns a context that ends when a write finds that nobody reads out any more. SIGPIPE alone does not show that:
// every client that hangs up in the middle of an answer causes one, too.
func untilOutputCloses(ctx context.Context, out *os.File) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	broken := make(chan os.Signal, 1)
	signal.Notify(broken, syscall.SIGPIPE)
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-broken:
				if readerGone(out) {
					cancel()
				}
			}
		}
	}()
	return ctx, func() { signal.Stop(broken); cancel() }
}

// readerGone reports whether the other end of a pipe or socket is closed.
func readerGone(f *os.File) (gone bool) {
	raw, err := f.SyscallConn()
	if err == nil {
		err = raw.Control(func(fd uintptr) {
			state := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLOUT}}
			_, pollErr := unix.Poll(state, 0)
			gone = pollErr == nil && state[0].Revents&(unix.POLLERR|unix.POLLHUP) != 0
		})
	}
	return gone || err != nil
}
