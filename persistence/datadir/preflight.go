// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"
)

// System resources that a start needs. A log file preallocates 64 MB; a memory table and a value log take 16 MB before the first write is
// refused for lack of space. The store holds some 30 files open, and one for each table, value log and file of the log: about 100 with
// 50,000 nodes.
const (
	roomForNew = 80 << 20
	roomForOld = 16 << 20
	leastFiles = 128
)

// Disk describes the disk of a data folder.
type Disk struct {
	Dir     string                           // the data folder
	MinFree uint64                           // free bytes below which writes of records are refused; 0 = a share of the disk
	Free    func(dir string) (uint64, error) // returns the free bytes; nil = ask the OS
}

const (
	leastMinFree = 64 << 20
	mostMinFree  = 2 << 30
	minFreeShare = 20 // divisor of the disk size
)

// Space returns the free bytes.
func (k Disk) Space() (uint64, error) {
	if k.Free != nil {
		return k.Free(k.Dir)
	}
	return freeSpace(k.Dir)
}

// Watermark is the free space below which writes are refused: as configured, or a share of the disk.
func (k Disk) Watermark() uint64 {
	if k.MinFree > 0 {
		return k.MinFree
	}
	_, all, err := diskSpace(k.Dir)
	if err != nil {
		return leastMinFree
	}
	return min(max(all/minFreeShare, leastMinFree), mostMinFree)
}

// Check refuses to start without enough system resources. The shortage would otherwise interrupt a write or look like corruption.
func (k Disk) Check() error {
	var l unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &l); err == nil && l.Cur < leastFiles {
		return fmt.Errorf("the process may open %d files, wanted %d at least: raise the limit (ulimit -n, LimitNOFILE)", l.Cur, leastFiles)
	}
	free, err := k.Space()
	if err != nil {
		return nil //nolint:nilerr // the part that looks at it again and again tells of it
	}
	_, err = os.Lstat(Folder(k.Dir).Current())
	if err == nil && free < roomForOld {
		return fmt.Errorf("the disk of the data folder %s has %d KB free, wanted %d MB at least to open it: make room", k.Dir, free>>10, roomForOld>>20)
	}
	if want := k.Watermark() + roomForNew; errors.Is(err, fs.ErrNotExist) && free < want {
		return fmt.Errorf("the data folder %s is new, and its disk has %d MB free, wanted %d MB at least (%d MB to begin with, and disk_min_free_mb): make room, or name another --data-dir",
			k.Dir, free>>20, want>>20, roomForNew>>20)
	}
	return nil
}

// diskSpace returns the available and the total bytes.
func diskSpace(dir string) (free, all uint64, err error) {
	var st unix.Statfs_t
	if err := unix.Statfs(dir, &st); err != nil {
		return 0, 0, err
	}
	return st.Bavail * uint64(st.Bsize), st.Blocks * uint64(st.Bsize), nil
}

// freeSpace returns the available bytes.
func freeSpace(dir string) (uint64, error) {
	free, _, err := diskSpace(dir)
	return free, err
}
