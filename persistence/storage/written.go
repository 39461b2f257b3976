// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"errors"
	"os"

	"ferrite/persistence/datadir"
)

// writtenFiles are the files that badger writes through memory maps. A write beyond the end of one that was cut kills the process, in a
// goroutine that cannot recover.
type writtenFiles map[string]int64

// intact reports whether all still have their sizes.
func (w writtenFiles) intact() bool {
	for path, size := range w {
		if info, err := os.Stat(path); err != nil || info.Size() != size {
			return false
		}
	}
	return len(w) > 0
}

// checkWritten refuses a commit if one of these files is cut or gone. It lists the folder only after badger has begun a new file.
func (b *Badger) checkWritten() error {
	if b.written.intact() {
		return nil
	}
	s := &stateFiles{dir: b.dir}
	if err := s.list(); err != nil && !errors.As(err, new(*datadir.Damage)) {
		return nil // a file that vanished during the listing, or one that is not ours
	}
	if len(s.mem) == 0 {
		return b.damaged(datadir.Damaged(b.dir, "its memory table is gone"))
	}
	found := writtenFiles{}
	for path, least := range map[string]int64{
		s.file(kindMem, s.mem[len(s.mem)-1]): 2 * memTableSize, s.file(kindValues, uint64(*b.guard.newestLog)): 2 * valueLogSize, s.path(discardName): discardSize,
	} {
		size, err := sizeOf(path, least)
		if err != nil {
			return b.damaged(err)
		}
		found[path] = size
	}
	b.written = found
	return nil
}

// sizeOf returns the size of a file that must have at least so many bytes. Errors other than its absence are left to its readers.
func sizeOf(path string, least int64) (int64, error) {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return 0, datadir.Damaged(path, "it is gone")
	case err != nil:
		return 0, nil //nolint:nilerr // see above
	case info.Size() < least:
		return 0, datadir.Damaged(path, "it has %d bytes, wanted %d", info.Size(), least)
	}
	return info.Size(), nil
}
