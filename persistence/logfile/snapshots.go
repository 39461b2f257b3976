// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/hashicorp/raft"

	"ferrite/persistence/datadir"
)

// Snapshots is raft's snapshot store plus a checksum of each meta.json. Raft checksums only the content, skips a snapshot whose meta.json
// is unreadable, and otherwise trusts that file, including its membership.
type Snapshots struct {
	*raft.FileSnapshotStore
	dir string
}

const (
	metaName    = "meta.json"
	metaSumName = "meta.sum"
	contentName = "state.bin"
)

// OpenSnapshots opens the store of snapshots, unless the newest is corrupt. Its content is checked when it is needed. Only the
// newest is kept, because the log no longer reaches back to an older one.
func OpenSnapshots(dir string, log *Logger) (*Snapshots, error) {
	store, err := raft.NewFileSnapshotStoreWithLogger(dir, 1, log)
	if err != nil {
		return nil, err
	}
	s := &Snapshots{store, datadir.Folder(dir).Snapshots()}
	entries, err := os.ReadDir(s.dir)
	if err != nil {
		return nil, err
	}
	var newest string
	var at raft.SnapshotMeta
	for _, e := range entries {
		var m raft.SnapshotMeta
		var made int64
		if n, err := fmt.Sscanf(e.Name(), "%d-%d-%d", &m.Term, &m.Index, &made); err != nil || n != 3 || strings.HasSuffix(e.Name(), ".tmp") || !e.IsDir() {
			continue
		}
		if newest == "" || m.Term > at.Term || m.Term == at.Term && m.Index >= at.Index {
			newest, at = e.Name(), m
		}
	}
	if newest != "" {
		if err := s.check(newest, at); err != nil {
			return s, err
		}
	}
	return s, s.dropOthers(entries, newest)
}

// dropOthers deletes older snapshots, and those that a killed process left incomplete, which raft would keep for ever.
func (s *Snapshots) dropOthers(entries []os.DirEntry, newest string) error {
	for _, e := range entries {
		var term, index, made uint64
		if n, _ := fmt.Sscanf(e.Name(), "%d-%d-%d", &term, &index, &made); n == 3 && e.IsDir() && e.Name() != newest {
			if err := os.RemoveAll(filepath.Join(s.dir, e.Name())); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *Snapshots) check(name string, want raft.SnapshotMeta) error {
	file := filepath.Join(s.dir, name, metaName)
	data, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return datadir.Damaged(file, "it is gone")
	}
	if err != nil {
		return err
	}
	sum, err := os.ReadFile(filepath.Join(s.dir, name, metaSumName))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if got := datadir.SumText(data); err == nil && len(sum) == len(got) && string(sum) != got {
		return datadir.Damaged(file, "its sum is %s, wanted %q by %s, which may be the damaged one", strings.TrimSpace(got), strings.TrimSpace(string(sum)), filepath.Join(s.dir, name, metaSumName))
	}
	var m struct {
		raft.SnapshotMeta
		CRC []byte
	}
	if err := json.Unmarshal(data, &m); err != nil {
		return datadir.Damaged(file, "%v", err)
	}
	if m.Index != want.Index || m.Term != want.Term {
		return datadir.Damaged(file, "it is of entry %d and term %d, wanted %d and %d", m.Index, m.Term, want.Index, want.Term)
	}
	content := filepath.Join(s.dir, name, contentName)
	info, err := os.Stat(content)
	if errors.Is(err, fs.ErrNotExist) {
		return datadir.Damaged(content, "it is gone")
	}
	if err == nil && info.Size() != m.Size {
		return datadir.Damaged(content, "it has %d bytes, wanted %d", info.Size(), m.Size)
	}
	return err
}

// Create implements raft.SnapshotStore.
func (s *Snapshots) Create(version raft.SnapshotVersion, index, term uint64, servers raft.Configuration, at uint64, trans raft.Transport) (raft.SnapshotSink, error) {
	sink, err := s.FileSnapshotStore.Create(version, index, term, servers, at, trans)
	if err != nil {
		return nil, err
	}
	return summedSink{sink, filepath.Join(s.dir, sink.ID())}, nil
}

type summedSink struct {
	raft.SnapshotSink
	dir string
}

// Cancel implements raft.SnapshotSink. Raft's own leaves the files behind if it cannot flush them, which is the case on a full disk.
func (k summedSink) Cancel() error {
	return errors.Join(k.SnapshotSink.Cancel(), os.RemoveAll(k.dir+".tmp"))
}

// Close implements raft.SnapshotSink: it moves the snapshot into place. A snapshot without a checksum is still valid.
func (k summedSink) Close() error {
	// Raft deletes the former snapshot without making the names of this one's files durable. It also calls Close twice.
	if err := datadir.SyncDir(k.dir + ".tmp"); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return errors.Join(err, k.Cancel())
	}
	if err := k.SnapshotSink.Close(); err != nil {
		return err
	}
	data, err := os.ReadFile(filepath.Join(k.dir, metaName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil // a newer snapshot has arrived meanwhile
	}
	if err != nil {
		return err
	}
	return datadir.WriteFile(filepath.Join(k.dir, metaSumName), []byte(datadir.SumText(data)))
}
