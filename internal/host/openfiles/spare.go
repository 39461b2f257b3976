// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openfiles

import (
	"os"
	"sync"
	"sync/atomic"
)

const (
	reservePart  = 5    // of the limit is never spare
	leastReserve = 2048 // some bursts, such as the logouts of a shutdown, are as large under a small limit
	recallPart   = 32   // of the limit may be opened between two calls of the borrowers
)

var (
	borrowers   sync.Map // set of *func()
	opened      atomic.Int64
	recallEvery = sync.OnceValue(func() int64 { return int64(max(1, Limit()/recallPart)) })
)

// Spare returns how many more files a cache may keep open. If that is negative, it should close as many. Nothing is spare on a system
// that does not count open files.
func Spare() int {
	limit := Limit()
	open, err := count()
	if err != nil {
		open = limit
	}
	return limit - max(limit/reservePart, leastReserve) - open
}

func count() (int, error) {
	const folder = "/proc/self/fd"
	if info, err := os.Stat(folder); err == nil && info.Size() > 0 { // since Linux 6.2
		return int(info.Size()), nil
	}

	f, err := os.Open(folder)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	names, err := f.Readdirnames(0)
	return len(names), err
}

// Borrow registers a cache of open files until end is called. While connections are opened, giveBack is called often enough for the
// cache to look at Spare before the reserve is used up.
func Borrow(giveBack func()) (end func()) {
	borrowers.Store(&giveBack, nil)
	return func() { borrowers.Delete(&giveBack) }
}

// Opened counts a new connection of a part that can open thousands in a second. It may call the borrowers.
func Opened() {
	if opened.Add(1)%recallEvery() != 0 {
		return
	}
	for giveBack := range borrowers.Range {
		(*giveBack.(*func()))()
	}
}
