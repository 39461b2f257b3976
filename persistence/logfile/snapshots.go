// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc64"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"ferrite/persistence/datadir"
)

// Snapshots is raft's snapshot store plus a checksum of each meta.json. Raft checksums only the content, skips a snapshot whose meta.json
// is unreadable, and otherwise trusts that file, including its membership.
type Snapshots struct {
	*raft.FileSnapshotStore
	dir string
	// OnDamage learns of damage that a reader of the snapshot meets. It must not wait, and is set before the first use; it may be nil.
	OnDamage func(error)

	replacing sync.Mutex             // is held while a snapshot takes the place of another
	newest    atomic.Pointer[string] // the name of its folder; nil = there is none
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
	s := &Snapshots{FileSnapshotStore: store, dir: datadir.Folder(dir).Snapshots()}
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
		if _, err := s.check(newest); err != nil {
			return s, err
		}
		s.newest.Store(&newest)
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

// check verifies all of a snapshot but its content, whose checksum it returns.
func (s *Snapshots) check(name string) (crc []byte, err error) {
	file := filepath.Join(s.dir, name, metaName)
	data, err := datadir.ReadAllUncached(file, unpaced)
	if err != nil {
		return nil, err
	}
	sum, err := os.ReadFile(filepath.Join(s.dir, name, metaSumName))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if got := datadir.SumText(data); err == nil && len(sum) == len(got) && string(sum) != got {
		return nil, datadir.Damaged(file, "its sum is %s, wanted %q by %s, which may be the damaged one", strings.TrimSpace(got), strings.TrimSpace(string(sum)), filepath.Join(s.dir, name, metaSumName))
	}
	var m struct {
		raft.SnapshotMeta
		CRC []byte
	}
	if err := json.Unmarshal(data, &m); err != nil {
		return nil, datadir.Damaged(file, "%v", err)
	}
	if !strings.HasPrefix(name, fmt.Sprintf("%d-%d-", m.Term, m.Index)) {
		return nil, datadir.Damaged(file, "it is of term %d and entry %d, which is not what the name of its folder says", m.Term, m.Index)
	}
	content := filepath.Join(s.dir, name, contentName)
	info, err := os.Stat(content)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, datadir.Damaged(content, "it is gone")
	}
	if err == nil && info.Size() != m.Size {
		return nil, datadir.Damaged(content, "it has %d bytes, wanted %d", info.Size(), m.Size)
	}
	return m.CRC, err
}

// Scrub reads the snapshot from the disk, and checks it. One that is replaced meanwhile does not count.
func (s *Snapshots) Scrub(pace datadir.Pace) error {
	name := s.newest.Load()
	if name == nil {
		return nil
	}
	want, err := s.check(*name)
	if content := filepath.Join(s.dir, *name, contentName); err == nil {
		err = datadir.ReadUncached(content, pace, func(r io.Reader) error {
			sum := crc64.New(crc64.MakeTable(crc64.ECMA))
			if _, err := io.Copy(sum, r); err != nil || bytes.Equal(sum.Sum(nil), want) {
				return err
			}
			return datadir.Damaged(content, "its sum is %x, wanted %x", sum.Sum(nil), want)
		})
	}
	s.replacing.Lock()
	defer s.replacing.Unlock()
	if s.newest.Load() != name {
		return nil
	}
	return err
}

// explain returns the damage that is behind a failed read, if there is any, and else the error as it is.
func (s *Snapshots) explain(err error) error {
	damage := s.Scrub(unpaced)
	if !errors.As(damage, new(*datadir.Damage)) {
		return err
	}
	if s.OnDamage != nil {
		s.OnDamage(damage)
	}
	return damage
}

// List implements raft.SnapshotStore. Raft's own skips a snapshot that it cannot read.
func (s *Snapshots) List() ([]*raft.SnapshotMeta, error) {
	list, err := s.FileSnapshotStore.List()
	if len(list) == 0 {
		err = s.explain(err)
	}
	return list, err
}

// Open implements raft.SnapshotStore. Raft's own verifies the content first.
func (s *Snapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta, content, err := s.FileSnapshotStore.Open(id)
	if err != nil {
		err = s.explain(err)
	}
	return meta, content, err
}

// Create implements raft.SnapshotStore.
func (s *Snapshots) Create(version raft.SnapshotVersion, index, term uint64, servers raft.Configuration, at uint64, trans raft.Transport) (raft.SnapshotSink, error) {
	sink, err := s.FileSnapshotStore.Create(version, index, term, servers, at, trans)
	if err != nil {
		return nil, err
	}
	return summedSink{sink, s, filepath.Join(s.dir, sink.ID())}, nil
}

type summedSink struct {
	raft.SnapshotSink
	of  *Snapshots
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
	k.of.replacing.Lock()
	defer k.of.replacing.Unlock()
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
	name := k.ID()
	if former := k.of.newest.Swap(&name); former != nil && *former != name {
		_ = os.RemoveAll(filepath.Join(k.of.dir, *former)) // raft leaves one that it cannot read; so does a failure here, until the next start
	}
	return datadir.WriteFile(filepath.Join(k.dir, metaSumName), []byte(datadir.SumText(data)))
}
