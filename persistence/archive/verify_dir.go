// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"github.com/hashicorp/raft"

	"ferrite/node"
	"ferrite/persistence/datadir"
	"ferrite/persistence/logfile"
	"ferrite/persistence/seal"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
)

// CheckDir verifies the data folder of a stopped conductor: state, log and snapshots, separately and against each other. It works on a copy
// in TMPDIR, so it changes nothing, and it opens no socket. keys and progress are as in CheckBackup. It returns an error if the folder
// cannot be checked.
func CheckDir(dir string, keys [][]byte, progress func(done, about int)) (r *Report, err error) {
	d := datadir.Folder(dir)
	if err := d.CheckIdle(); err != nil {
		return nil, err
	}
	if err := d.CheckWhole(); err != nil {
		return nil, err
	}
	inUse, err := d.StateInUse()
	if err != nil {
		return nil, err
	}
	for _, k := range keys { // one of two is enough while the key is being rotated
		if fresh, old, err := seal.RotatedKeys(d, k); err == nil && fresh != nil {
			keys = [][]byte{fresh, old}
			break
		}
	}
	ring, err := seal.NewRing(keys...)
	if err != nil {
		return nil, err
	}
	tmp, err := os.MkdirTemp("", "ferrite-verify-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tmp)) }()
	i := newInspection(state.NewCodec(ring))
	if err := d.CheckSound(); err != nil {
		i.problem("%v", err)
	}
	if err := seal.VerifyFolder(d, ring); err != nil {
		i.problem("%v", err)
	}
	if err := i.state(inUse, filepath.Join(tmp, "state"), progress); err != nil {
		return nil, err
	}
	newest := i.snapshots(filepath.Join(dir, "snapshots"), keys)
	if err := i.log(d.Log(), filepath.Join(tmp, "wal"), newest); err != nil {
		return nil, err
	}
	return &i.Report, nil
}

// state verifies badger: the checksums of its tables and value logs, and every pair.
func (i *inspection) state(dir, tmp string, progress func(done, about int)) error {
	if err := datadir.Copy(dir, tmp); err != nil {
		return err
	}
	store, err := storage.Open(tmp, slog.New(slog.DiscardHandler))
	if err != nil {
		i.problem("%s", strings.ReplaceAll(datadir.Plain(err), tmp, dir))
		return nil
	}
	v := store.View()
	done := 0
	scan := func(prefix []byte, check func(key, value []byte)) error {
		return v.Scan(prefix, nil, func(key []byte, value func() ([]byte, error)) (bool, error) {
			if data, err := value(); err == nil {
				check(key, data)
			} else if prefix == nil { // the second pass meets the same pairs
				i.problem("the state in %s: %q: %v", dir, key, err)
			}
			if done++; progress != nil {
				progress(done, 0)
			}
			return true, nil
		})
	}
	err = scan(nil, i.pair)
	i.finish()
	if err == nil && i.toOpen() > 0 {
		err = scan([]byte{state.KeyPiece}, i.large.open)
		i.large.awaitOpened()
	}
	v.Close()
	if err = errors.Join(err, store.Close()); err != nil {
		i.problem("the state in %s: %v", dir, err)
	}
	return nil
}

// snapshots verifies each snapshot of the log, and returns the index of the newest.
func (i *inspection) snapshots(dir string, keys [][]byte) (newest node.Rev) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		i.problem("the snapshots: %v", err)
	}
	for _, e := range entries {
		name := filepath.Join(dir, e.Name())
		if !e.IsDir() || strings.HasSuffix(name, ".tmp") {
			continue // incomplete: the process died while writing it
		}
		rev, err := checkSnapshot(name, keys)
		if err != nil {
			i.problem("snapshot %s: %v", name, err)
		}
		newest = max(newest, rev)
	}
	return newest
}

func checkSnapshot(dir string, keys [][]byte) (node.Rev, error) {
	var meta raft.SnapshotMeta
	data, err := os.ReadFile(filepath.Join(dir, "meta.json"))
	if err == nil {
		err = json.Unmarshal(data, &meta)
	}
	if err != nil {
		return 0, err
	}
	f, err := os.Open(filepath.Join(dir, "state.bin"))
	if err != nil {
		return 0, err
	}
	defer f.Close()
	r, err := CheckBackup(f, keys, nil)
	if err != nil {
		return 0, err
	}
	if r.Info.Rev > node.Rev(meta.Index) {
		return 0, fmt.Errorf("it is said to be of revision %d, but holds %d", meta.Index, r.Info.Rev)
	}
	return node.Rev(meta.Index), r.Err()
}

// log verifies every log entry, and that there is no gap between the state and the log.
func (i *inspection) log(dir, tmp string, snapshot node.Rev) error {
	if err := datadir.Copy(dir, tmp); err != nil {
		return err
	}
	w, err := logfile.Open(tmp, logfile.NewLogger(slog.New(slog.DiscardHandler)))
	if err != nil {
		i.problem("the log in %s cannot be opened: %s", dir, strings.ReplaceAll(datadir.Plain(err), tmp, dir))
		return nil
	}
	defer func() { _ = w.Close() }() // it was only read
	first, err := w.FirstIndex()
	if err != nil {
		return err
	}
	last, err := w.LastIndex()
	if err != nil {
		return err
	}
	for at := first; at != 0 && at <= last; at++ {
		var l raft.Log
		err := w.GetLog(at, &l)
		if err == nil && l.Index != at {
			err = fmt.Errorf("it says that it is entry %d", l.Index)
		}
		if err == nil && l.Type == raft.LogCommand {
			err = i.entry(l.Data)
		}
		if err != nil {
			i.problem("the log in %s: entry %d: %v", dir, at, err)
		}
		i.Entries++
	}
	applied := uint64(i.Applied)
	if end := max(last, uint64(snapshot)); end < applied {
		i.problem("the log in %s ends at %d, but the state is at %d: part of the log is gone", dir, end, applied)
	}
	if first > applied+1 && first > uint64(snapshot)+1 {
		i.problem("the log in %s begins at %d, but the state ends at %d: what is between is gone", dir, first, applied)
	}
	return nil
}

// entry checks an entry's format and, if it is not applied yet, decodes its values as Apply will.
func (i *inspection) entry(data []byte) error {
	e, err := state.DecodeEntry(data)
	if err != nil {
		return err
	}
	blind := i.codec
	if len(i.codec.Ring.Keys()) > 0 {
		ring, err := seal.NewRing() // an old entry may be sealed with a key that has since been replaced
		if err != nil {
			return err
		}
		blind = state.NewCodec(ring)
	}
	for _, p := range e.Puts {
		if _, err := blind.Decode(p.Key, p.Data); err != nil {
			return err
		}
	}
	return nil
}
