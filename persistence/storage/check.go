// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/dgraph-io/badger/v4"

	"ferrite/persistence/datadir"
)

// checkState verifies the files of badger's folder before badger does. Badger silently drops what it cannot read: it truncates MANIFEST,
// memory tables and the newest value log at the first bad byte, deletes tables that MANIFEST does not list, and panics on a damaged table
// in a goroutine where we cannot recover.
//
// Crash leftovers are accepted: a torn end of the newest memory table, value log or MANIFEST, an unlisted table, and empty memory tables or
// value logs (which are removed). The state is then slightly behind the log, which is replayed from there. The same holds when a disk has
// lost the newest memory table.
func checkState(dir string, o badger.Options, budget int64, log *slog.Logger) error {
	s := &stateFiles{dir: dir, options: o, budget: budget, ends: map[uint32]int64{}, marks: map[uint32][]mark{}}
	if err := s.list(); err != nil || s.fresh {
		return err
	}
	for _, check := range []func() error{s.keyRegistry, s.manifest, s.memTables, s.versions, s.valueLogs, s.values} {
		if err := check(); err != nil {
			return err
		}
	}
	return errors.Join(s.discard(log), s.dropEmpty(log), clearSuspicion(dir))
}

// stateFiles is badger's folder during the check.
type stateFiles struct {
	dir     string
	options badger.Options
	budget  int64 // bytes of value logs to read beside the newest one
	fresh   bool  // there is nothing yet

	sst, mem, vlog []uint64 // numbers of the files, in order; value logs that are empty are not among them
	empty          []string // empty memory tables and value logs
	tables         []*tableFile
	mems           []*memFile
	listed         map[uint64]bool // tables in MANIFEST

	newest  uint64                                                    // newest version in listed tables
	ends    map[uint32]int64                                          // how far each value log is in use, or was
	marks   map[uint32][]mark                                         // the referenced positions in each
	missing pointers                                                  // values that lie in value logs that are not there
	seen    func(key []byte, version uint64, meta byte, value []byte) // instead of entry
}

// Names of badger's files.
const (
	manifestName = badger.ManifestFilename
	registryName = "KEYREGISTRY"
	discardName  = "DISCARD"
)

const discardSize = 1 << 20

var stateKinds = []struct{ suffix, format string }{
	{".sst", "%06d.sst"},
	{".mem", "%05d.mem"},
	{".vlog", "%06d.vlog"},
}

const kindTable, kindMem, kindValues = 0, 1, 2 // in stateKinds

// list finds the files by their names. Others are left alone, unless badger would mistake them for its own.
func (s *stateFiles) list() error {
	entries, err := os.ReadDir(s.dir)
	if errors.Is(err, fs.ErrNotExist) {
		s.fresh = true
		return nil
	}
	if err != nil {
		return err
	}
	manifest, files := false, 0
	for _, e := range entries {
		manifest = manifest || e.Name() == manifestName
		for i, k := range stateKinds {
			if !strings.HasSuffix(e.Name(), k.suffix) {
				continue
			}
			n, ok := fileNumber(i, e.Name())
			if !ok || !e.Type().IsRegular() {
				return &datadir.Stranger{File: s.path(e.Name()), Like: fmt.Sprintf(k.format, 1)}
			}
			files++
			info, err := e.Info()
			if err != nil {
				return err
			}
			if i != kindTable && info.Size() == 0 {
				s.empty = append(s.empty, s.path(e.Name()))
				if i == kindValues {
					continue // its expected content is missing
				}
			}
			to := []*[]uint64{&s.sst, &s.mem, &s.vlog}[i]
			*to = append(*to, n)
		}
	}
	for _, l := range [][]uint64{s.sst, s.mem, s.vlog} {
		slices.Sort(l)
	}
	if !manifest && files > 0 {
		return datadir.Damaged(s.path(manifestName), "it is gone, but %d files of the state are there, which only it can list", files)
	}
	s.fresh = !manifest
	return nil
}

// fileNumber returns the number in the name of a file of that kind.
func fileNumber(kind int, name string) (n uint64, ok bool) {
	k := stateKinds[kind]
	n, err := strconv.ParseUint(strings.TrimSuffix(name, k.suffix), 10, 32)
	return n, err == nil && fmt.Sprintf(k.format, n) == name
}

func (s *stateFiles) path(name string) string { return filepath.Join(s.dir, name) }

func (s *stateFiles) file(kind int, n uint64) string {
	return s.path(fmt.Sprintf(stateKinds[kind].format, n))
}

// keyRegistry checks badger's key registry, which must be empty because we seal values ourselves.
func (s *stateFiles) keyRegistry() error {
	const iv, text = 16, "Hello Badger"
	data, err := os.ReadFile(s.path(registryName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil // badger makes it again
	}
	if err == nil && (len(data) != iv+len(text) || string(data[iv:]) != text) {
		err = datadir.Damaged(s.path(registryName), "it has %d bytes, wanted %d with the text %q", len(data), iv+len(text), text)
	}
	return err
}

// readManifest reads the list of tables.
func (s *stateFiles) readManifest() (m badger.Manifest, err error) {
	file := s.path(manifestName)
	f, err := os.Open(file)
	if err != nil {
		return m, err
	}
	defer f.Close()
	err = datadir.Sheltered(file, func() (err error) {
		if m, _, err = badger.ReplayManifestFile(f, s.options.ExternalMagicVersion, s.options); err != nil {
			return datadir.Damaged(file, "%v", err)
		}
		return nil
	})
	return m, err
}

// manifest reads the list of tables, and the tables.
func (s *stateFiles) manifest() error {
	file := s.path(manifestName)
	m, err := s.readManifest()
	if err != nil {
		return err
	}
	s.listed = map[uint64]bool{}
	for id := range m.Tables {
		s.listed[id] = true
		if !slices.Contains(s.sst, id) {
			return fmt.Errorf("%w (%s lists it)", datadir.Damaged(s.file(kindTable, id), "it is gone"), file)
		}
	}
	return s.openTables()
}

// versions cross-checks the files. Transactions have consecutive versions, and each table or memory table records its newest one. A gap
// therefore reveals a missing file, between two others or after the tables that MANIFEST lists.
func (s *stateFiles) versions() error {
	for _, t := range s.tables {
		if s.listed[t.id] || t.err != nil || t.newest <= s.newest {
			continue // never listed, or made of listed ones: badger deletes it
		}
		if !slices.ContainsFunc(s.mems, func(m *memFile) bool { return m.first <= t.newest && t.newest <= m.last }) {
			return datadir.Damaged(s.path(manifestName), "it does not list %s, which holds version %d; the listed tables end at %d", filepath.Base(t.file), t.newest, s.newest)
		}
	}
	at, before, hollow := s.newest, "", ""
	for _, m := range s.mems {
		if lost := m.beyond(at); lost > 0 {
			return datadir.Damaged(m.file, "byte %d: what is there cannot be read, but version %d behind it is whole; before it is version %d", m.end, lost, max(at, m.last))
		}
		if m.end <= badgerHead && hollow == "" {
			hollow = m.file
		}
		if m.last <= at {
			continue
		}
		if m.first > at+1 {
			if hollow != "" {
				before = hollow
			}
			if before == "" {
				before = s.file(kindMem, m.n-1)
			}
			return datadir.Damaged(before, "the state has the versions up to %d and those from %d on in %s; those between are gone", at, m.first, filepath.Base(m.file))
		}
		at, before, hollow = m.last, m.file, ""
	}
	return nil
}

// discard drops badger's garbage collection statistics if they are corrupt. They are only a hint.
func (s *stateFiles) discard(log *slog.Logger) error {
	const slot = 16
	data, err := os.ReadFile(s.path(discardName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	sound := len(data) >= discardSize && len(data)%slot == 0
	last := uint64(0)
	for at := 0; sound && at < len(data); at += slot {
		n, size := binary.BigEndian.Uint64(data[at:]), binary.BigEndian.Uint64(data[at+8:])
		if n == 0 {
			break
		}
		sound = n > last && n < 1<<32 && size < 1<<32
		last = n
	}
	if sound || len(bytes.TrimRight(data, "\x00")) == 0 && len(data) == 0 {
		return nil
	}
	log.Warn("the notes on old values are invalid and are reset", "file", s.path(discardName))
	return os.Remove(s.path(discardName))
}

// dropEmpty removes empty memory tables and value logs, which badger would not open. A killed process leaves them, because badger creates a
// file before sizing it and truncates it before removing it. dropEmpty runs last, once no live data is known to be missing, so that a
// refused state stays unchanged.
func (s *stateFiles) dropEmpty(log *slog.Logger) error {
	for _, file := range s.empty {
		log.Warn("a file of the state is empty, holds nothing that is in use and is removed", "file", file)
		if err := os.Remove(file); err != nil {
			return err
		}
	}
	return nil
}
