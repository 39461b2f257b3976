// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dgraph-io/badger/v4"

	"ferrite/persistence/datadir"
)

// The value logs hold nearly all bytes of a state. Badger truncates only the newest of them, so only that one must be read before it opens.
// In the others each value has a checksum, which every read verifies.
const (
	allValues   = math.MaxInt64
	quickValues = 8 << 20 // takes milliseconds, and covers all of a small state

	// suspectName is the file that says that a value could not be read.
	suspectName = "SUSPECT"
)

// valueLogs checks the value logs against the pointers in the tables and memory tables, the newest first. A file beyond the budget is only
// identified.
func (s *stateFiles) valueLogs() error {
	left := s.budget
	for i, n := range slices.Backward(s.vlog) {
		file, id := s.file(kindValues, n), uint32(n)
		check := s.wholeValueLog
		switch {
		case i == len(s.vlog)-1:
		case s.ends[id] <= left:
			left -= s.ends[id]
		default:
			check = s.sameValueLog
		}
		if err := datadir.Sheltered(file, func() error {
			return mapped(file, func(data []byte) error {
				if err := headOf(file, data); err != nil {
					return err
				}
				return check(file, id, data)
			})
		}); err != nil {
			return err
		}
		delete(s.marks, id)
	}
	return nil
}

// wholeValueLog checks that a file is intact up to the last pointer, with the right key at each position: a file that is valid by itself may
// be a copy of another.
func (s *stateFiles) wholeValueLog(file string, id uint32, data []byte) error {
	if end, why := walkValues(data, s.ends[id]); end < s.ends[id] {
		return datadir.Damaged(file, "byte %d: %s; values up to byte %d are in use", end, why, s.ends[id])
	}
	return strange(file, data, s.marks[id])
}

// sameValueLog checks that a file is long enough and has the right keys at its first and last pointer. A read compares no keys, so it would
// accept the values of another file.
func (s *stateFiles) sameValueLog(file string, id uint32, data []byte) error {
	marks, byOffset := s.marks[id], func(a, b mark) int { return cmp.Compare(a.offset, b.offset) }
	if int64(len(data)) >= s.ends[id] && strange(file, data, []mark{slices.MinFunc(marks, byOffset), slices.MaxFunc(marks, byOffset)}) == nil {
		return nil
	}
	return s.wholeValueLog(file, id, data) // says what is wrong
}

// strange refuses a value log that lacks the expected key at a referenced position.
func strange(file string, data []byte, marks []mark) error {
	for _, m := range marks {
		h, ok := badgerHeaderAt(data[m.offset:])
		if !ok || h.end+crc32.Size != int(m.size) || keySum(h.key, h.version) != m.sum {
			return datadir.Damaged(file, "byte %d: what lies there is not the value that the state has there: it is the file of another place or time", m.offset)
		}
	}
	return nil
}

// readValue copies an item's value into buf. Badger only logs a failure to read the value log, and returns an empty value.
func (b *Badger) readValue(item *badger.Item, buf []byte) ([]byte, error) {
	buf, err := item.ValueCopy(buf)
	if err != nil || len(buf) > 0 || item.ValueSize() <= 0 {
		return buf, err
	}
	file := b.dir
	if n := b.log.unread.Load(); n > 0 {
		file = filepath.Join(b.dir, fmt.Sprintf(stateKinds[kindValues].format, n))
	}
	return nil, b.damaged(datadir.Damaged(file, "the value of %q cannot be read", item.Key()))
}

func (b *Badger) raiseSuspicion() {
	_ = os.WriteFile(filepath.Join(b.dir, suspectName), nil, 0o600) // without it, the next read reports the damage again
}

// noteUnread takes the number of a damaged value log from badger's message, the only place that has it.
func (l badgerLog) noteUnread(format string, args []any) {
	if !strings.HasPrefix(format, "Unable to read") || len(args) == 0 {
		return
	}
	var n uint64
	_, pointer, _ := strings.Cut(fmt.Sprint(args[len(args)-1]), "{Fid:")
	if _, err := fmt.Sscanf(pointer, "%d", &n); err == nil {
		l.unread.Store(n)
	}
}

// suspect reports whether a read has failed since the folder was last checked in full.
func suspect(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, suspectName))
	return !errors.Is(err, fs.ErrNotExist)
}

func clearSuspicion(dir string) error {
	if err := os.Remove(filepath.Join(dir, suspectName)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
