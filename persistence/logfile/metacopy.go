// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"errors"
	"hash/crc32"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/types"

	"ferrite/persistence/datadir"
)

// stableKeys are all that raft keeps beside its entries.
var stableKeys = []string{"CurrentTerm", "LastVoteTerm", "LastVoteCand"}

func cloneState(s types.PersistentState) types.PersistentState {
	s.Segments = slices.Clone(s.Segments)
	return s
}

// remember keeps the content of the file that has just been checked.
func (m *metaStore) remember(state types.PersistentState) (err error) {
	stable := map[string][]byte{}
	for _, k := range stableKeys {
		if stable[k], err = m.BoltMetaDB.GetStable([]byte(k)); err != nil {
			return err
		}
	}
	m.content.Lock()
	defer m.content.Unlock()
	m.state, m.stable = cloneState(state), stable
	return nil
}

// GetStable implements types.MetaStore. A vote must not depend on what the disk returns now.
func (m *metaStore) GetStable(k []byte) ([]byte, error) {
	m.content.Lock()
	v, known := m.stable[string(k)]
	m.content.Unlock()
	if known {
		return slices.Clone(v), nil
	}
	m.changing.Lock()
	defer m.changing.Unlock()
	return m.BoltMetaDB.GetStable(k)
}

// files returns the files of the log, the oldest first.
func (m *metaStore) files() []types.SegmentInfo {
	m.content.Lock()
	defer m.content.Unlock()
	return m.state.Segments
}

func (m *metaStore) scrub() error {
	m.changing.Lock()
	defer m.changing.Unlock()
	return m.keepSound(datadir.ReadAllUncached(m.file(), unpaced))
}

// keepSound writes the file anew unless what was read of it is what this process has left there.
func (m *metaStore) keepSound(data []byte, unread error) error {
	damage := unread
	switch sum := crc32.Checksum(data, castagnoli); {
	case errors.Is(unread, fs.ErrNotExist):
		damage = datadir.Damaged(m.file(), "it is gone")
	case errors.As(unread, new(*datadir.Damage)):
	case unread != nil || sum == m.sum:
		return unread
	default:
		damage = datadir.Damaged(m.file(), "its sum is %08x, wanted %08x", sum, m.sum)
	}
	if err := m.renew(); err != nil {
		return err
	}
	if m.renewed != nil {
		m.renewed(damage)
	}
	return nil
}

// renew replaces the file in one step with one that is made from memory.
func (m *metaStore) renew() error {
	tmp := filepath.Join(m.dir, "wal-meta.tmp")
	defer os.RemoveAll(tmp) //nolint:errcheck // the next renewal removes what is left
	if err := errors.Join(os.RemoveAll(tmp), os.Mkdir(tmp, 0o700), m.copyInto(tmp)); err != nil {
		return err
	}
	if err := errors.Join(m.sums.Truncate(0), m.sums.Sync()); err != nil { // the note is that of the old file
		return err
	}
	if err := errors.Join(os.Rename(filepath.Join(tmp, walMetaName), m.file()), datadir.SyncDir(m.dir)); err != nil {
		return err
	}
	_ = m.BoltMetaDB.Close() // its file is gone
	m.BoltMetaDB = metadb.BoltMetaDB{}
	if _, err := m.BoltMetaDB.Load(m.dir); err != nil {
		return err
	}
	return m.note(false)
}

func (m *metaStore) copyInto(dir string) error {
	m.content.Lock()
	state, stable := m.state, maps.Clone(m.stable)
	m.content.Unlock()
	var db metadb.BoltMetaDB
	if _, err := db.Load(dir); err != nil {
		return err
	}
	err := db.CommitState(state)
	for k, v := range stable {
		if err == nil && v != nil {
			err = db.SetStable([]byte(k), v)
		}
	}
	return errors.Join(err, db.Close())
}
