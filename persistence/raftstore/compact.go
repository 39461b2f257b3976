// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/logfile"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
)

// allowance is how many bytes each part of the folder may take beyond the live data. A snapshot and a rewrite each copy all live data, so
// the allowances grow with it: a large fleet copies no more bytes for each change than a small one.
type allowance struct {
	log      uint64 // all of the log; more leads to a snapshot
	keep     uint64 // of the log that a cut keeps, for members that are behind
	snapshot uint64 // more leads to a new, smaller snapshot
	state    uint64 // more leads to a rewrite
}

// busy applies while changes come. Each copy follows about as many bytes of changes as it has itself.
func busy(live uint64) allowance {
	return allowance{log: 192<<20 + live, keep: 64<<20 + live/16, snapshot: 32<<20 + live/4, state: 256<<20 + live}
}

// resting applies when changes have stopped, so its copies are made once. With the state and its snapshot, the folder then has at most
// 2.25 times the live data and 128 MB.
func resting(live uint64) allowance {
	return allowance{log: 80<<20 + live/8, keep: 32<<20 + live/32, snapshot: 16<<20 + live/32, state: 32<<20 + live/16}
}

// tight applies when the disk gets low.
func tight(live uint64) allowance {
	return allowance{log: 40<<20 + live/8, snapshot: 8<<20 + live/8, state: 16<<20 + live/8}
}

// catchUpRoom is how much longer the log may grow, beside another copy of the live data, while a member catches up. A cut would take the
// entries that it needs next, and on a slow link it would get one snapshot after another.
const catchUpRoom = 1 << 30

const (
	tightRoom   = 64 << 20 // see tightBelow
	reviewEvery = 30       // seconds between reviews of a folder that has changed, at least
	reviewShare = 200      // measuring the live data takes at most this fraction of the time
	restEntries = 64       // a folder is at rest when no more entries than these have come for the time of reviewEvery
	retryAfter  = 10       // seconds after a failure
)

// compactor keeps the data folder within its allowance.
type compactor struct {
	s     *Store
	snaps raft.SnapshotStore
	asked chan func() // manual compactions
	wake  chan struct{}

	live     atomic.Uint64                        // bytes of live data, as last measured
	progress atomic.Pointer[persistence.Progress] // of a manual compaction; nil = none runs

	mu    sync.Mutex          // is held while store is used or replaced
	store *storage.Rewritable // the state in use

	// Only the goroutine of run uses the fields below.
	overhead  uint64    // what the state took beyond the live data after the last rewrite
	measured  uint64    // size of the state when the live data was measured
	seen      node.Rev  // applied at the last check
	reviewed  node.Rev  // applied at the last review at rest
	review    time.Time // when the next review is due
	stirred   node.Rev  // applied when the folder was last found busy
	rest      time.Time // when it comes to rest
	wasAtRest bool
	wasTight  bool
}

func newCompactor(s *Store) *compactor {
	return &compactor{s: s, asked: make(chan func()), wake: make(chan struct{}, 1)}
}

// run checks the folder once a second, and at once when the disk gets low.
func (c *compactor) run(ctx context.Context) {
	tick := time.NewTicker(c.s.cfg.second)
	defer tick.Stop()
	var retry time.Time
	for {
		if time.Now().After(retry) {
			if err := c.check(ctx); err != nil && ctx.Err() == nil {
				if c.s.logged.due("compaction") {
					c.s.log.Warn("the data folder cannot be compacted now", "dir", c.s.cfg.Dir, "err", err)
				}
				c.seen, c.reviewed, retry = 0, 0, time.Now().Add(retryAfter*c.s.cfg.second)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		case <-c.wake:
		case manual := <-c.asked:
			manual()
		}
	}
}

// tightBelow is the free space below which the tight allowance applies. It lies so far above the watermark, and above the room for a copy
// of the live data, that the log and the state can use up that allowance and still be compacted.
func (c *compactor) tightBelow() uint64 {
	live := c.live.Load()
	return max(c.s.watermark(), c.s.floor()+live) + tightRoom + live/4
}

// check compacts the parts that are over their allowance. It touches no file while nothing changes.
func (c *compactor) check(ctx context.Context) error {
	applied, isTight := c.s.Applied(), c.s.diskFree.Load() < c.tightBelow()
	atRest := c.atRest(applied, time.Now())
	review := applied != c.reviewed && (time.Now().After(c.review) || atRest && !c.wasAtRest) || isTight && !c.wasTight
	if c.wasTight, c.wasAtRest = isTight, atRest; applied == c.seen && !review {
		return nil
	}
	c.seen = applied
	size := c.stateSize()
	if c.needsMeasuring(size, review) {
		began := time.Now()
		c.measure()
		if review {
			c.review = time.Now().Add(max(reviewEvery*c.s.cfg.second, reviewShare*time.Since(began)))
		}
	}
	live := c.live.Load()
	may := busy(live)
	if isTight {
		may = tight(live)
	} else if review && atRest {
		may = resting(live)
	}
	if review && atRest {
		c.reviewed = applied
	}
	if !isTight && c.s.Members.feeding() {
		may.log += catchUpRoom + live
		c.seen, c.reviewed = 0, 0 // the log is cut afterwards, also if nothing more is written
	}
	var err error
	if c.logExceeds(may) {
		err = c.shortenLog(may)
	}
	if c.stateExceeds(size, may) {
		err = errors.Join(err, c.rewrite(ctx))
	}
	return err
}

// needsMeasuring reports whether the live data must be measured again. That walks every version of every key. So on an ample disk,
// growth alone leads to it only when the last figure would start a copy.
func (c *compactor) needsMeasuring(size uint64, review bool) bool {
	const ampleRoom = 1 << 30
	live := c.live.Load()
	grown := size - min(size, c.measured)
	switch {
	case review:
		return true
	case c.s.diskFree.Load() <= c.tightBelow()+2*grown+ampleRoom:
		return grown > 8<<20+live/8
	case grown <= 64<<20+live/8:
		return false
	default:
		may := busy(live)
		return c.stateExceeds(size, may) || c.logExceeds(may)
	}
}

// stateExceeds reports whether a state of that size is over its allowance.
func (c *compactor) stateExceeds(size uint64, may allowance) bool {
	return size > c.live.Load()+c.overhead+may.state
}

// atRest reports whether changes have all but stopped. A start counts as a change, so that no copy competes with it.
func (c *compactor) atRest(applied node.Rev, now time.Time) bool {
	if applied > c.stirred+restEntries || c.rest.IsZero() {
		c.stirred, c.rest = applied, now.Add(reviewEvery*c.s.cfg.second)
	}
	return now.After(c.rest)
}

// logExceeds reports whether the log or its snapshot is over its allowance.
func (c *compactor) logExceeds(may allowance) bool {
	dir := c.s.dir.Log()
	if datadir.Allocated(dir) > may.log && (may.log == 0 || logfile.CanCut(dir, may.keep)) { // no snapshot helps against a few large files
		return true
	}
	return c.newestSnapshot().Size > int64(c.live.Load()+may.snapshot)
}

func (c *compactor) stateSize() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return datadir.Allocated(c.store.Dir())
}

// measure finds out how much data is live.
func (c *compactor) measure() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.measured = datadir.Allocated(c.store.Dir())
	c.live.Store(c.store.Live())
	c.overhead = min(c.overhead, c.live.Load()) // the overhead of deleted data is waste
}

// newestSnapshot describes the newest snapshot; the zero value = none can be read.
func (c *compactor) newestSnapshot() raft.SnapshotMeta {
	if list, err := c.snaps.List(); err == nil && len(list) > 0 {
		return *list[0]
	}
	return raft.SnapshotMeta{}
}

// shortenLog takes a snapshot and cuts the log. It first cuts what the last snapshot covers, which needs no room and may be enough.
func (c *compactor) shortenLog(may allowance) error {
	cut := func() error { // a leader's snapshot is on the disk before the entries that wait for the state machine are read
		return logfile.Cut(c.s.logs, c.s.dir.Log(), min(c.newestSnapshot().Index, uint64(c.s.Applied())), may.keep)
	}
	if err := cut(); err != nil {
		return err
	}
	if c.newestSnapshot().Index >= uint64(c.s.Applied()) || !c.logExceeds(may) {
		return nil
	}
	if err := c.roomForCopy(); err != nil {
		return err
	}
	if err := c.s.raft.Snapshot().Error(); err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return err
	}
	return cut()
}

// roomForCopy refuses to begin a copy of the live data that the disk cannot take, or that would fail at its end.
func (c *compactor) roomForCopy() error {
	if c.s.repairs.has(mismatch) { // each attempt would write all of it before it finds that again
		return errors.New("the state does not match its digest")
	}
	if need := c.live.Load() + copyRoom; c.s.lacks(need) {
		return fmt.Errorf("%w: a copy of the live data needs %d MB free", storage.ErrNoRoom, need>>20)
	}
	return nil
}

// copied reports the progress of a copy, and cancels the copy before it fills the disk or when the store closes.
func (c *compactor) copied(step string, bytes uint64) error {
	if p := c.progress.Load(); p != nil {
		(*p)(step, bytes, max(bytes, c.live.Load()))
	}
	if c.s.lacks(copyRoom) {
		return storage.ErrNoRoom
	}
	return c.s.life.Err()
}

// rewrite replaces the state's folder with a copy that has no waste.
func (c *compactor) rewrite(ctx context.Context) error {
	if err := c.roomForCopy(); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	path, err := c.s.dir.NextState()
	if err != nil {
		return err
	}
	if err := c.store.Rewrite(ctx, storage.Target{
		Dir: path, Last: []byte{state.KeyApplied},
		Copied:  func(bytes uint64) error { return c.copied(persistence.StepState, bytes) },
		Publish: func() error { return c.s.useState(path) },
	}); err != nil {
		return fmt.Errorf("rewriting the state: %w", c.s.repairs.noteCopy(err))
	}
	c.measured = datadir.Allocated(path)
	live := c.store.Live()
	c.live.Store(live)
	c.overhead = c.measured - min(live, c.measured)
	return nil
}

// useState makes a state folder the one that the next start opens. It ends the process if a restart may find either folder.
func (s *Store) useState(path string) error {
	err := s.dir.SwitchState(path)
	if errors.Is(err, datadir.ErrUndecided) {
		s.fail(err)
	}
	return err
}

// Compact gives back all the space that this member's data folder does not need: it takes a snapshot, cuts the log and rewrites the state.
// Reads and writes go on meanwhile. A member that is behind this one catches up from the snapshot afterwards.
func (s *Store) Compact(ctx context.Context, progress persistence.Progress) (done persistence.Compaction, err error) {
	c, ended := s.compactor, make(chan struct{})
	manual := func() {
		defer close(ended)
		c.progress.Store(&progress)
		defer c.progress.Store(nil)
		done.Before = s.diskUse()
		c.measure()
		progress(persistence.StepSnapshot, 0, c.live.Load())
		first := c.shortenLog(allowance{})
		progress(persistence.StepState, 0, c.live.Load())
		if err = c.rewrite(ctx); err == nil && first != nil { // the rewrite may have made room
			err = c.shortenLog(allowance{})
		}
		done.After = s.diskUse()
		s.log.Info("data folder compacted", "dir", s.cfg.Dir, "bytes_before", done.Before.Total(), "bytes_after", done.After.Total(), "complete", err == nil)
	}
	select {
	case c.asked <- manual:
		<-ended
		return done, err
	case <-ctx.Done():
		return done, ctx.Err()
	case <-s.life.Done():
		return done, persistence.ErrClosed
	}
}

func (s *Store) diskUse() (u persistence.DiskUse) {
	u.Log, u.Snapshots, u.State = s.dir.Usage()
	return u
}
