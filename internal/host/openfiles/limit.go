// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openfiles

import "syscall"

// most stands in for a limit that is higher or unknown.
const most = 1 << 20

// Limit returns how many files the process may open.
func Limit() int {
	var l syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &l); err != nil || l.Cur > most {
		return most
	}
	return int(l.Cur)
}

// ForSidePort returns how many connections a port other than the API's may hold.
func ForSidePort() int { return Limit() / 8 }
