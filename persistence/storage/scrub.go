// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"bufio"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"ferrite/persistence/datadir"
)

// largestEntry is above a key and a value of the largest log entry, with their header.
const largestEntry = 1 << 20

// Scrub reads all files of the folder in use from the disk, and checks them. Reads and writes go on meanwhile.
func (r *Rewritable) Scrub(pace datadir.Pace) error {
	r.writing.Lock()
	g := r.use()
	defer g.views.Done()
	s := &stateFiles{dir: g.dir, options: g.db.Opts()}
	logs, err := g.usedLogs(), g.scrubWritten(s)
	r.writing.Unlock()
	if err == nil {
		err = g.scrubManifest(s)
	}
	if err == nil {
		err = g.scrubTables(s, pace)
	}
	for _, n := range slices.Sorted(maps.Keys(logs)) {
		if err == nil {
			err = scrubValueLog(s.file(kindValues, n), logs[n], pace)
		}
	}
	if errors.As(err, new(*datadir.Damage)) {
		return g.damaged(err)
	}
	return err
}

// usedLogs returns the value logs with the bytes that each has at least. No commit may be running.
func (b *Badger) usedLogs() map[uint64]int64 {
	logs, newest := maps.Clone(b.olderLogs), uint64(*b.guard.newestLog)
	for n := b.firstLog; n < newest; n++ {
		logs[n] = valueLogSize
	}
	logs[newest] = int64(b.guard.logEnd.Load())
	return logs
}

// noteLogs remembers the value logs of earlier processes. Badger deletes none while it is open, because its garbage collection is not used.
func (b *Badger) noteLogs() error {
	s := &stateFiles{dir: b.dir}
	b.firstLog, b.olderLogs = uint64(*b.guard.newestLog), map[uint64]int64{}
	entries, err := os.ReadDir(b.dir)
	for _, e := range entries {
		if n, ok := fileNumber(kindValues, e.Name()); ok && n < b.firstLog {
			b.olderLogs[n], _ = sizeOf(s.path(e.Name()), 0) // a scrub reports a file that is gone
		}
	}
	return err
}

// scrubWritten checks the files that commits write. No commit may be running.
func (b *Badger) scrubWritten(s *stateFiles) error {
	b.written = nil
	if err := errors.Join(b.checkWritten(), s.keyRegistry()); err != nil {
		return err
	}
	s.seen = func([]byte, uint64, byte, []byte) {}
	for path := range b.written {
		if n, ok := fileNumber(kindMem, filepath.Base(path)); ok {
			s.mem = []uint64{n}
		}
	}
	if err := s.memTables(); err != nil {
		return err
	}
	for _, m := range s.mems {
		if len(m.markers) > 0 { // no write is under way, so that nothing is torn
			return datadir.Damaged(m.file, "byte %d: what is there cannot be read", m.end)
		}
	}
	return nil
}

// scrubManifest compares the file that lists the tables with badger's list in memory.
func (b *Badger) scrubManifest(s *stateFiles) error {
	b.guard.manifestLock.Lock()
	defer b.guard.manifestLock.Unlock()
	file := s.path(manifestName)
	m, err := s.readManifest()
	switch {
	case errors.Is(err, os.ErrNotExist):
		return datadir.Damaged(file, "it is gone")
	case err == nil && !maps.Equal(m.Tables, b.guard.manifest.Tables):
		return datadir.Damaged(file, "its %d tables are not the %d that are in use", len(m.Tables), len(b.guard.manifest.Tables))
	}
	return err
}

// scrubTables checks the tables. One that a compaction replaces meanwhile does not count.
func (b *Badger) scrubTables(s *stateFiles, pace datadir.Pace) error {
	for _, id := range slices.Sorted(maps.Keys(b.guard.tableIDs())) {
		data, err := datadir.ReadAllUncached(s.file(kindTable, id), pace)
		if err == nil {
			err = b.guard.within(id, func() error { return verifyTable(data) })
		}
		if errors.As(err, new(*datadir.Damage)) && !b.guard.tableIDs()[id] {
			continue
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// scrubValueLog checks the values in the used bytes of a file.
func scrubValueLog(file string, used int64, pace datadir.Pace) error {
	return datadir.ReadUncached(file, pace, func(from io.Reader) error {
		r := bufio.NewReaderSize(from, 2*largestEntry)
		for at, size := int64(0), badgerHead; at < used; at += int64(size) {
			data, _ := r.Peek(r.Buffered())
			e, whole := badgerEntryAt(data)
			if !whole {
				var err error
				if data, err = r.Peek(r.Size()); err != nil && !errors.Is(err, io.EOF) {
					return err
				}
				e, whole = badgerEntryAt(data)
			}
			switch {
			case at == 0 && len(data) >= badgerHead:
				if err := headOf(file, data); err != nil {
					return err
				}
			case !whole:
				return datadir.Damaged(file, "byte %d: the value there has a wrong sum or is cut; values up to byte %d are in use", at, used)
			default:
				size = e.size
			}
			if _, err := r.Discard(size); err != nil {
				return err
			}
		}
		return nil
	})
}
