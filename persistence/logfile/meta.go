// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/types"

	"ferrite/persistence/datadir"
)

// metaStore holds raft-wal's file list, the term and the vote. It is a bbolt file, which checksums only two of its pages. A flipped bit
// there makes raft-wal delete log files, so a sidecar file holds a checksum of the whole.
type metaStore struct {
	metadb.BoltMetaDB
	dir  string
	sums *os.File // nil = none yet
	// listed is called with each new list of files, once it is stored. May be nil.
	listed func(types.PersistentState)

	// changing serializes changes: different goroutines write the file list and the term and vote. It guards the fields below.
	changing sync.Mutex
	sum      uint32      // of the file, as this process has left it
	renewed  func(error) // is called with the damage for which the file was written anew; may be nil

	// What the file holds, so that it is read only once, and can be written anew.
	content sync.Mutex // guards the fields below; is never held during IO
	state   types.PersistentState
	stable  map[string][]byte
}

const walSumName = "wal-meta.sum"

func (m *metaStore) file() string { return filepath.Join(m.dir, walMetaName) }

// Load implements types.MetaStore. It may be called more than once.
func (m *metaStore) Load(dir string) (types.PersistentState, error) {
	var state types.PersistentState
	if m.sums == nil {
		if err := m.check(); err != nil {
			return state, err
		}
	}
	err := datadir.Sheltered(m.file(), func() (err error) {
		if state, err = m.BoltMetaDB.Load(dir); err != nil {
			return err
		}
		return m.remember(state)
	})
	if errors.Is(err, types.ErrCorrupt) {
		err = datadir.Damaged(m.file(), "%v", err)
	}
	if err != nil || m.sums != nil {
		return state, err
	}
	if m.sums, err = os.OpenFile(filepath.Join(dir, walSumName), os.O_RDWR|os.O_CREATE, 0o600); err != nil {
		return state, err
	}
	return state, m.note(false)
}

// CommitState implements types.MetaStore.
func (m *metaStore) CommitState(s types.PersistentState) error {
	err := m.change(func() error { return m.BoltMetaDB.CommitState(s) }, func() { m.state = cloneState(s) })
	if err == nil && m.listed != nil {
		m.listed(s)
	}
	return err
}

// SetStable implements types.MetaStore.
func (m *metaStore) SetStable(k, v []byte) error {
	return m.change(func() error { return m.BoltMetaDB.SetStable(k, v) }, func() { m.stable[string(k)] = slices.Clone(v) })
}

// Close implements types.MetaStore.
func (m *metaStore) Close() error {
	err := m.BoltMetaDB.Close()
	if m.sums != nil {
		err = errors.Join(err, m.sums.Close())
		m.sums = nil
	}
	return err
}

// change invalidates the checksum, runs write and then writes the new checksum. remember makes the same change in memory.
func (m *metaStore) change(write func() error, remember func()) error {
	m.changing.Lock()
	defer m.changing.Unlock()
	if err := m.keepSound(os.ReadFile(m.file())); err != nil { // damage must not get a new checksum
		return err
	}
	if err := m.note(true); err != nil {
		return err
	}
	if err := write(); err != nil {
		return err
	}
	m.content.Lock()
	remember()
	m.content.Unlock()
	return m.note(false)
}

// The note holds the file's newest transaction, its checksum, a change-in-progress flag, and a checksum of these.
const noteSize = 8 + 4 + 4 + 4

func (m *metaStore) note(changing bool) error {
	data, err := os.ReadFile(m.file())
	if err != nil {
		return err
	}
	txid, err := boltTx(m.file(), data)
	if err != nil {
		return err
	}
	m.sum = crc32.Checksum(data, castagnoli)
	b := binary.BigEndian.AppendUint64(nil, txid)
	b = binary.BigEndian.AppendUint32(b, m.sum)
	b = binary.BigEndian.AppendUint32(b, map[bool]uint32{false: 0, true: 1}[changing])
	b = binary.BigEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
	if _, err := m.sums.WriteAt(b, 0); err != nil {
		return fmt.Errorf("%s: %w", m.sums.Name(), err)
	}
	if !changing { // if a power cut loses this note, the file is unchecked once, as after a cut during the change; an election saves six syncs
		return nil
	}
	return m.sums.Sync()
}

// check verifies the file's checksum. An old folder, or one that an older ferrite has since written, has no matching note. A corrupt note
// is ignored.
func (m *metaStore) check() error {
	data, err := os.ReadFile(m.file())
	if errors.Is(err, fs.ErrNotExist) {
		if list, err := filepath.Glob(filepath.Join(m.dir, "*"+datadir.LogSuffix)); err != nil || len(list) > 0 {
			return errors.Join(datadir.Damaged(m.file(), "it is gone, but %d files of the log are there, which only it can list", len(list)), err)
		}
		return nil
	}
	if err != nil {
		return err
	}
	txid, err := boltTx(m.file(), data)
	if err != nil {
		return err
	}
	note, err := os.ReadFile(filepath.Join(m.dir, walSumName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if len(note) != noteSize || crc32.Checksum(note[:16], castagnoli) != binary.BigEndian.Uint32(note[16:]) ||
		binary.BigEndian.Uint32(note[12:]) != 0 || binary.BigEndian.Uint64(note) != txid {
		return nil
	}
	if got, want := crc32.Checksum(data, castagnoli), binary.BigEndian.Uint32(note[8:]); got != want {
		return datadir.Damaged(m.file(), "its sum is %08x, wanted %08x", got, want)
	}
	return nil
}

// boltTx is the newest transaction of a bbolt file. Its first two pages describe the two newest ones; bbolt silently takes the older when
// the newer is damaged, and so loses the last write.
func boltTx(file string, data []byte) (newest uint64, err error) {
	const (
		head, length, sumAt = 16, 64, 56
		magic               = 0xED0CDAED
	)
	size := 0
	for page := range 2 {
		from := page * size
		if len(data) < from+head+length {
			return 0, datadir.Damaged(file, "it ends at byte %d, in the middle of its heads", len(data))
		}
		m := data[from+head:][:length]
		h := fnv.New64a()
		_, _ = h.Write(m[:sumAt])
		if got := binary.NativeEndian.Uint32(m); got != magic || h.Sum64() != binary.NativeEndian.Uint64(m[sumAt:]) {
			return 0, datadir.Damaged(file, "the head at byte %d has a wrong sum", from)
		}
		newest = max(newest, binary.NativeEndian.Uint64(m[48:]))
		if size = int(binary.NativeEndian.Uint32(m[8:])); size < head+length || size > 1<<20 {
			return 0, datadir.Damaged(file, "its pages have %d bytes", size)
		}
	}
	return newest, nil
}

// finishSeal completes a rotation that a crash interrupted after the newest file was sealed. raft-wal opens such a log but can never append
// to it.
func (m *metaStore) finishSeal(state types.PersistentState, tail walked) error {
	last := &state.Segments[len(state.Segments)-1]
	if !last.SealTime.IsZero() || tail.entries == 0 {
		return nil
	}
	last.SealTime = time.Now()
	last.MaxIndex = last.BaseIndex + tail.entries - 1
	last.IndexStart = tail.index
	state.Segments = append(state.Segments, types.SegmentInfo{
		ID: state.NextSegmentID, BaseIndex: last.MaxIndex + 1, MinIndex: last.MaxIndex + 1,
		SizeLimit: last.SizeLimit, Codec: last.Codec, CreateTime: time.Now(),
	})
	state.NextSegmentID++
	return m.CommitState(state)
}
