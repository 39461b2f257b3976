// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"syscall"

	"github.com/hashicorp/raft"

	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/logfile"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
)

// compactRoom is the free space that a compaction needs beside a copy of the live data: badger writes a memory table out when it opens.
const compactRoom = 6 << 20

// Compact gives back the space that the data folder of a stopped conductor does not need: it takes a snapshot of the state, cuts the log
// up to there, and rewrites the state. Entries that the state does not hold yet stay. It needs no key, and room for one copy of the live
// data. The process may be killed at any point.
func Compact(ctx context.Context, dir string, log *slog.Logger, progress persistence.Progress) (done persistence.Compaction, err error) {
	c := &compaction{d: datadir.Folder(dir), progress: progress}
	if err := c.d.CheckFormat(); err != nil {
		return done, err
	}
	if fresh, err := datadir.Fresh(dir); err != nil || fresh {
		return done, errors.Join(err, fmt.Errorf("the data folder %s has no log: nothing to compact", dir))
	}
	if err := ownedByUser(c.d.Log()); err != nil {
		return done, err
	}
	lock, err := datadir.Lock(dir)
	if err != nil {
		return done, err
	}
	defer lock.Close()
	if err := errors.Join(c.d.CheckWhole(), c.d.CheckSound(), c.roomFor(0)); err != nil {
		return done, err
	}
	if err := c.d.EnsureFormat(); err != nil {
		return done, err
	}
	done.Before = c.use()
	err = c.run(ctx, log)
	done.After = c.use()
	return done, datadir.BeforeRepair(err)
}

// ownedByUser refuses another user's folder: its conductor could not open the new files.
func ownedByUser(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if st, ok := info.Sys().(*syscall.Stat_t); ok && int(st.Uid) != os.Geteuid() {
		return fmt.Errorf("%s belongs to user %d, who could not open files that another user makes: run this as that user (sudo -u '#%d')", path, st.Uid, st.Uid)
	}
	return nil
}

// compaction is the work on one folder.
type compaction struct {
	d        datadir.Folder
	progress persistence.Progress
	logs     logfile.Store
	snaps    raft.SnapshotStore
	store    *storage.Rewritable
	live     uint64 // bytes
}

func (c *compaction) use() (u persistence.DiskUse) {
	u.Log, u.Snapshots, u.State = c.d.Usage()
	return u
}

// roomFor refuses to begin a write of that many bytes that the disk cannot take.
func (c *compaction) roomFor(bytes uint64) error {
	if free, err := (datadir.Disk{Dir: string(c.d)}).Space(); err == nil && free < bytes+compactRoom {
		return fmt.Errorf("the disk of %s has %d MB free, wanted %d MB to compact it: make room", c.d, free>>20, (bytes+compactRoom)>>20)
	}
	return nil
}

func (c *compaction) run(ctx context.Context, log *slog.Logger) (err error) {
	hlog := logfile.NewLogger(log)
	if c.logs, err = logfile.Open(c.d.Log(), hlog); err != nil {
		return datadir.CannotOpen("log", c.d.Log(), err)
	}
	defer func() { err = errors.Join(err, c.logs.Close()) }()
	if c.snaps, err = logfile.OpenSnapshots(string(c.d), hlog); err != nil {
		return datadir.CannotOpen("snapshots", c.d.Snapshots(), err)
	}
	path, err := c.d.State()
	if err != nil {
		return err
	}
	store, err := storage.Open(path, log)
	if err != nil {
		return err
	}
	c.store = storage.NewRewritable(store, log)
	defer func() { err = errors.Join(err, c.store.Close()) }()
	c.live = c.store.Live()
	if err := c.shortenLog(ctx); err != nil {
		return err
	}
	return c.rewrite(ctx)
}

// shortenLog takes a snapshot if the state is newer than the last one, and cuts the log before and after that.
func (c *compaction) shortenLog(ctx context.Context) error {
	c.progress(persistence.StepSnapshot, 0, c.live)
	list, err := c.snaps.List()
	if err != nil {
		return err
	}
	var meta raft.SnapshotMeta
	if len(list) > 0 {
		meta = *list[0]
	}
	applied, err := state.AppliedIn(c.store)
	if err != nil {
		return err
	}
	if uint64(applied) < meta.Index {
		return fmt.Errorf("the state in %s is older than its snapshot: start the conductor once, which restores it", c.d)
	}
	if err := logfile.Cut(c.logs, c.d.Log(), meta.Index, 0); err != nil || uint64(applied) == meta.Index {
		return err
	}
	if err := c.roomFor(c.live); err != nil {
		return err
	}
	for meta.Index < uint64(applied) { // a snapshot names the term and the members at its index
		var l raft.Log
		if err := c.logs.GetLog(meta.Index+1, &l); err != nil {
			return fmt.Errorf("entry %d of the log in %s: %w; \"ferrite verify\" checks the folder", meta.Index+1, c.d.Log(), err)
		}
		meta.Index, meta.Term = meta.Index+1, l.Term
		if l.Type == raft.LogConfiguration {
			meta.Configuration, meta.ConfigurationIndex = raft.DecodeConfiguration(l.Data), meta.Index
		}
	}
	if err := c.snapshot(ctx, meta); err != nil {
		return fmt.Errorf("writing a snapshot: %w", err)
	}
	return logfile.Cut(c.logs, c.d.Log(), meta.Index, 0)
}

func (c *compaction) snapshot(ctx context.Context, meta raft.SnapshotMeta) (err error) {
	_, trans := raft.NewInmemTransport("")
	defer func() { err = errors.Join(err, trans.Close()) }()
	sink, err := c.snaps.Create(raft.SnapshotVersionMax, meta.Index, meta.Term, meta.Configuration, meta.ConfigurationIndex, trans)
	if err != nil {
		return err
	}
	v := c.store.View()
	defer v.Close()
	w := &logfile.CountingWriter{Writer: sink, Wrote: func(bytes uint64) error {
		c.progress(persistence.StepSnapshot, bytes, max(bytes, c.live))
		return ctx.Err()
	}}
	if _, err := state.WriteBackup(w, v, state.BackupInfo{}); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (c *compaction) rewrite(ctx context.Context) error {
	c.progress(persistence.StepState, 0, c.live)
	if err := c.roomFor(c.live); err != nil {
		return err
	}
	path, err := c.d.NextState()
	if err != nil {
		return err
	}
	return c.store.Rewrite(ctx, storage.Target{
		Dir: path, Last: []byte{state.KeyApplied}, Publish: func() error { return c.d.SwitchState(path) },
		Copied: func(bytes uint64) error {
			c.progress(persistence.StepState, bytes, max(bytes, c.live))
			return nil
		},
	})
}
