// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/node"
	"ferrite/persistence/datadir"
	"ferrite/persistence/logfile"
	"ferrite/persistence/seal"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
)

// A restore raises two counters to separate the restored cluster from the old one: epochs, because an old owner may still run (L5), and
// revisions, because consumers drop notifications older than those that they have seen (N2).
const (
	epochJump = 1000
	revJump   = 1_000_000_000
)

// RestoreConfig is what Restore needs.
type RestoreConfig struct {
	Dir  string // an empty or missing folder
	Name string // of the conductor that will open it
	// Keys are cluster keys: the first seals what is restored; the others only open what the backup holds.
	Keys [][]byte
	// Settings replace those of the backup (L4).
	Settings map[string][]byte
	// ProtectAvailable holds all available nodes (L6).
	ProtectAvailable bool
	// Progress, if set, receives the pairs done and the estimated total in each of the two passes.
	Progress func(round, done, about int)
	// Interrupted, if set, is asked all the time, and its error ends the restore.
	Interrupted func() error
	Logger      *slog.Logger // nil = slog.Default
}

// Restored is the result of Restore.
type Restored struct {
	Report          // of the backup
	Rev    node.Rev // the log starts after it
	// Open are the nodes on which something was under way or held. None of it continues by itself (L6).
	Open []OpenNode
	// Protected are the nodes that are in maintenance because a job may have deployed their machines.
	Protected []ProtectedNode
	// Held counts the available nodes that are held.
	Held int
	// Unknown counts the records that only another release understands. They are restored unchanged.
	Unknown int
}

// Restore creates a data folder from a backup (L5): all epochs are raised by 1000, revisions by a billion, earlier notifications are
// not republished, and nothing that was under way continues (L6).
// The backup is read through once before anything is written: a wrong key, damage and inconsistent records are refused,
// and the folder is left as it was, as after an interrupt. Only a killed process leaves a partial folder; Open refuses it, and a second Restore starts over.
func Restore(from io.ReadSeeker, cfg RestoreConfig) (*Restored, error) {
	if cfg.Name == "" || len(cfg.Keys) == 0 {
		return nil, errors.New("a restore needs the conductor's name and its cluster key")
	}
	cfg.Logger = cmp.Or(cfg.Logger, slog.Default())
	if cfg.Progress == nil {
		cfg.Progress = func(int, int, int) {}
	}
	if cfg.Interrupted == nil {
		cfg.Interrupted = func() error { return nil }
	}
	d := datadir.Folder(cfg.Dir)
	if err := d.CheckVacant(); err != nil {
		return nil, err
	}
	jobs := newOpenJobs()
	checked, err := cfg.check(from, jobs)
	if err != nil {
		return nil, err
	}
	out := &Restored{Report: checked.Report, Rev: checked.Info.Rev + revJump}
	if _, err := from.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	made, err := d.Occupy()
	if err != nil {
		return nil, err
	}
	if err := cfg.fill(d, from, checked, jobs, out); err != nil {
		err = cmp.Or(cfg.Interrupted(), fmt.Errorf("restoring into %s: %w", cfg.Dir, err))
		return nil, errors.Join(err, d.Vacate(made))
	}
	return out, nil
}

// check is the first pass: it verifies the whole backup before anything is written, and collects its open jobs.
func (cfg RestoreConfig) check(from io.Reader, jobs *openJobs) (*inspection, error) {
	ring, err := seal.NewRing(cfg.Keys...)
	if err != nil {
		return nil, err
	}
	b, err := state.OpenBackup(from)
	if err != nil {
		return nil, err
	}
	codec := state.NewCodec(ring)
	i := newInspection(codec)
	i.Info = b.Info
	wrong := &seal.WrongKey{Want: strings.Join(b.Info.Keys, " and "), Have: ring.Fingerprints()}
	if len(b.Info.Keys) > 0 && !overlap(b.Info.Keys, wrong.Have) {
		return nil, wrong
	}
	err = eachDecoded(b, codec, func(p pair) error {
		i.take(p)
		jobs.pair(p)
		cfg.Progress(1, i.pairs, b.Info.Pairs)
		return cfg.Interrupted()
	})
	if err != nil {
		return nil, err
	}
	i.finish()
	if err := i.Err(); err != nil {
		if i.Secrets > 0 && strings.Contains(i.Problems[0], seal.ErrWrongKeyText) {
			return nil, fmt.Errorf("%w: %w", wrong, err)
		}
		return nil, fmt.Errorf("the backup is not restored, because it holds %w", err)
	}
	return i, nil
}

func overlap(a, b []string) bool {
	for _, x := range a {
		for _, y := range b {
			if x == y {
				return true
			}
		}
	}
	return false
}

// fill is the second pass: it opens the large values, and writes the state, log and snapshot of the new folder.
func (cfg RestoreConfig) fill(d datadir.Folder, from io.Reader, checked *inspection, jobs *openJobs, out *Restored) (err error) {
	lock, err := datadir.Lock(cfg.Dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	ring, err := seal.NewRing(cfg.Keys...)
	if err != nil {
		return err
	}
	if err := seal.CheckFolder(d, ring); err != nil {
		return err
	}
	path, err := d.State()
	if err != nil {
		return err
	}
	store, err := storage.Open(path, cfg.Logger)
	if err != nil {
		return err
	}
	large, codec := checked.large, state.NewCodec(ring).For(checked.version)
	t := &transplant{cfg: cfg, codec: codec, rev: out.Rev, now: time.Now().UTC(), jobs: jobs, checked: large, users: map[string]int{}}
	batch := store.Batch()
	defer batch.Cancel()
	b, err := state.OpenBackup(from)
	if err == nil {
		done := 0
		err = eachDecoded(b, t.codec, func(p pair) error {
			done++
			cfg.Progress(2, done, out.Info.Pairs)
			return cmp.Or(t.pair(p, batch.Set), cfg.Interrupted())
		})
	}
	large.awaitOpened()
	err = cmp.Or(err, large.report.Err())
	out.Open, out.Protected, out.Held = t.open, t.protected, t.held
	out.Unknown = t.unknown
	if err == nil {
		err = t.settings(batch.Set)
	}
	if err == nil {
		err = batch.Flush()
	}
	if err == nil {
		err = t.largeHeads(store)
	}
	if err == nil {
		err = cfg.log(d, store, t)
	}
	if err = errors.Join(err, store.Close()); err != nil {
		return err
	}
	for _, sub := range []string{path, d.Log(), filepath.Join(cfg.Dir, "snapshots")} {
		if err := datadir.SyncDir(sub); err != nil {
			return err
		}
	}
	if err := d.FollowVersion(t.version); err != nil {
		return err
	}
	if err := d.Mark(out.Info.Marks); err != nil {
		return err
	}
	if err := d.Sync(); err != nil {
		return err
	}
	if err := os.Remove(d.Unfinished()); err != nil {
		return err
	}
	return datadir.SyncDir(cfg.Dir)
}

// log creates an empty log that starts after a snapshot of the state, with this conductor as the only voter.
func (cfg RestoreConfig) log(d datadir.Folder, store *storage.Badger, t *transplant) (err error) {
	const term = 1
	if err := os.MkdirAll(d.Log(), 0o700); err != nil {
		return err
	}
	hlog := logfile.NewLogger(cfg.Logger)
	w, err := logfile.Open(d.Log(), hlog)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, w.Close()) }()
	if err := w.SetUint64([]byte("CurrentTerm"), term); err != nil {
		return err
	}
	snaps, err := logfile.OpenSnapshots(cfg.Dir, hlog)
	if err != nil {
		return err
	}
	addr, trans := raft.NewInmemTransport(raft.ServerAddress(cfg.Name))
	defer func() { err = errors.Join(err, trans.Close()) }()
	servers := raft.Configuration{Servers: []raft.Server{{ID: raft.ServerID(cfg.Name), Address: addr}}}
	sink, err := snaps.Create(raft.SnapshotVersionMax, uint64(t.rev), term, servers, 1, trans)
	if err != nil {
		return err
	}
	v := store.View()
	defer v.Close()
	info := state.BackupInfo{Keys: t.codec.Ring.Fingerprints()[:1], Pairs: t.pairs}
	if _, err := state.WriteBackup(interruptible{sink, cfg.Interrupted}, v, info); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

// interruptible is a writer that fails after an interrupt.
type interruptible struct {
	to          io.Writer
	interrupted func() error
}

func (w interruptible) Write(p []byte) (int, error) {
	if err := w.interrupted(); err != nil {
		return 0, err
	}
	return w.to.Write(p)
}
