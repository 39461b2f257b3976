// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"io/fs"
	"path/filepath"
	"syscall"
)

// Allocated returns the bytes that the files below a path take of the disk. Holes do not count, because badger's open files are sparse.
// Files that vanish meanwhile or cannot be read count as empty.
func Allocated(path string) (bytes uint64) {
	const block = 512 // the unit of st_blocks
	_ = filepath.WalkDir(path, func(_ string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return nil //nolint:nilerr // see above
		}
		if info, err := e.Info(); err == nil {
			if st, ok := info.Sys().(*syscall.Stat_t); ok {
				bytes += uint64(st.Blocks) * block
			}
		}
		return nil
	})
	return bytes
}

// Usage returns the bytes that the log, the snapshots and all state folders take of the disk.
func (d Folder) Usage() (log, snapshots, state uint64) {
	entries, _ := filepath.Glob(filepath.Join(string(d), "state-*")) // only a malformed pattern fails
	for _, path := range entries {
		state += Allocated(path)
	}
	return Allocated(d.Log()), Allocated(d.Snapshots()), state
}
