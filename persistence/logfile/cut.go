// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/hashicorp/raft"

	"ferrite/persistence/datadir"
)

// leastEntries stay in the log after any cut, so that a follower that is one message behind needs no snapshot. An empty log would also
// need a new file before the old one is deleted, for which a full disk has no room.
const leastEntries = 16

// Cut deletes the oldest files of the log in dir, as far as the snapshot at the given index covers them. The file that is being written
// stays, and before it as many as it takes to keep the given number of bytes.
func Cut(log raft.LogStore, dir string, snapshot, keep uint64) error {
	from, err := keptFrom(dir, keep)
	if err != nil {
		return err
	}
	first, err := log.FirstIndex()
	if err != nil {
		return err
	}
	last, err := log.LastIndex()
	if err != nil || from == 0 || last <= leastEntries {
		return err
	}
	if to := min(from-1, snapshot, last-leastEntries); to >= first {
		return log.DeleteRange(0, to) // from 0, so that it cuts the head even if raft has just moved the first index
	}
	return nil
}

// CanCut reports whether the log in dir has a file that Cut would delete after a new snapshot. If it cannot be read, Cut reports why.
func CanCut(dir string, keep uint64) bool {
	from, err := keptFrom(dir, keep)
	return from > 0 || err != nil
}

// keptFrom returns the first index of the oldest file that Cut keeps; 0 = all files are kept.
func keptFrom(dir string, keep uint64) (uint64, error) {
	entries, err := os.ReadDir(dir) // sorted by name, which begins with the first index in 20 digits
	if err != nil {
		return 0, err
	}
	entries = slices.DeleteFunc(entries, func(e os.DirEntry) bool { return !strings.HasSuffix(e.Name(), datadir.LogSuffix) })
	var kept uint64
	for i, e := range slices.Backward(entries) {
		if info, err := e.Info(); err == nil && i < len(entries)-1 {
			kept += uint64(info.Size())
		}
		if kept >= keep && i > 0 {
			var base uint64
			_, err := fmt.Sscanf(e.Name(), "%d-", &base)
			return base, err
		}
	}
	return 0, nil
}
