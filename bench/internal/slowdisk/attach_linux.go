// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package slowdisk

import (
	"errors"
	"fmt"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// filter reports the syncs, and allows all other calls. The first word of its input is the number of the call.
var filter = []unix.SockFilter{
	{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS},
	{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_FSYNC, Jt: 3},
	{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_FDATASYNC, Jt: 2},
	{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_MSYNC, Jt: 1},
	{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_USER_NOTIF},
}

// question and answer are seccomp_notif and seccomp_notif_resp of seccomp_unotify(2).
type (
	question struct {
		id uint64
		_  [72]byte
	}
	answer struct {
		id    uint64
		_     [12]byte
		flags uint32
	}
)

// Attach delays the syncs of the calling thread, and of the programs that it starts. That cannot be undone, so the caller has locked its
// goroutine to the thread for good.
func (d *Disk) Attach() error {
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("syncs cannot be delayed here: %w", err)
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW
	listener, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return fmt.Errorf("syncs cannot be delayed here: wanted Linux 5.5 and the right to install a seccomp filter: %w", errno)
	}
	go d.serve(listener)
	return nil
}

// serve answers until the thread and its programs have ended.
func (d *Disk) serve(listener uintptr) {
	var answers sync.WaitGroup
	for awaitQuestion(listener) {
		var q question
		if ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&q)) != 0 {
			continue // a signal has interrupted the sync, which is then repeated
		}
		answers.Go(func() {
			time.Sleep(time.Duration(d.delay.Load()))
			a := answer{id: q.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
			_ = ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&a)) // likewise, or the program has ended
		})
	}
	answers.Wait()
	_ = unix.Close(int(listener)) // nothing was written to it
}

func awaitQuestion(listener uintptr) bool {
	for {
		polled := []unix.PollFd{{Fd: int32(listener), Events: unix.POLLIN}}
		if _, err := unix.Poll(polled, -1); !errors.Is(err, unix.EINTR) {
			return polled[0].Revents&unix.POLLIN != 0
		}
	}
}

func ioctl(fd, request uintptr, arg unsafe.Pointer) unix.Errno {
	_, _, errno := unix.Syscall(unix.SYS_IOCTL, fd, request, uintptr(arg))
	return errno
}
