// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import (
	"net"
	"time"

	"golang.org/x/sys/unix"
)

// peerState returns whether the other side has closed a connection, and how long ago its last data arrived. Only the kernel knows
// that, because it receives while the process is paused. Both are zero if it cannot be asked.
func peerState(conn net.Conn) (hungUp bool, lastData time.Duration) {
	tcp, ok := conn.(*net.TCPConn)
	if !ok {
		return false, 0
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return false, 0
	}

	_ = raw.Control(func(fd uintptr) {
		info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
		if err == nil {
			hungUp = info.State != unix.BPF_TCP_ESTABLISHED
			lastData = time.Duration(info.Last_data_recv) * time.Millisecond
		}
	})
	return hungUp, lastData
}
