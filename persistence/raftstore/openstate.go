// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"cmp"
	"fmt"

	"github.com/hashicorp/raft"

	"ferrite/persistence/datadir"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
)

// openState opens badger, from a snapshot when badger is behind it, and begins to load it: raft reads its log meanwhile.
func (s *Store) openState(c *state.Codec, snaps raft.SnapshotStore) error {
	path, err := s.dir.State()
	if err != nil {
		return s.unreadState(err, snaps)
	}
	store, err := storage.OpenQuickly(path, s.log)
	if err != nil {
		return s.unreadState(err, snaps)
	}
	behind := s.writeBehind(store)
	s.Replica = state.NewReplica(c, s.cfg.Bounds, behind, s.fail)
	s.OnDigestCheck = s.repairs.measure
	store.OnDamage(s.damagedState)
	applied, err := state.AppliedIn(store)
	if err != nil {
		return s.unreadState(fmt.Errorf("the state in %s: %w", path, err), snaps)
	}
	if applied == 0 {
		if err := s.checkLastRun(snaps); err != nil {
			return err
		}
	}
	s.StartAt(applied)
	newest, restored, err := s.behind(snaps)
	if err != nil {
		return err
	}
	s.known = s.Applied()
	if err := s.checkLog(newest); err != nil || restored {
		close(s.loaded)
		return err
	}
	s.background.Go(func() {
		defer close(s.loaded)
		l, err := s.Load(store)
		if err == nil && l.Check() != nil {
			err = datadir.Damaged(path, "%v", l.Check())
		}
		if err != nil {
			s.Stop(fmt.Errorf("the state in %s: %w", path, err))
			return
		}
		s.Adopt(behind, l)
	})
	return nil
}

// unreadState returns the error of a state that cannot be opened. Such a state cannot show that the log has lost its end, so the log may
// replace it only if no other evidence shows that.
func (s *Store) unreadState(err error, snaps raft.SnapshotStore) error {
	if !isDamage(err) {
		return err
	}
	if lost := cmp.Or(s.checkLastRun(snaps), s.repairs.log.CutTail()); lost != nil {
		return lost
	}
	return stateDamage{err}
}

// checkLastRun refuses a log that ends before the revision that the conductor has noted in the folder.
func (s *Store) checkLastRun(snaps raft.SnapshotStore) error {
	run, noted := s.dir.LastRun()
	if plan := s.repairs.plan; !noted || plan != nil && plan.From == datadir.Peers {
		return nil
	}
	end, err := s.logs.LastIndex()
	if err != nil {
		return fmt.Errorf("the log in %s: %w", s.dir.Log(), err)
	}
	list, err := snaps.List()
	if err != nil {
		return datadir.CannotOpen("snapshots", s.dir.Snapshots(), err)
	}
	if len(list) > 0 {
		end = max(end, list[0].Index)
	}
	if end < run.Rev {
		return datadir.Damaged(s.dir.NewestLog(), "the log ends at %d, but this conductor had reached %d, and its state is lost too", end, run.Rev)
	}
	return nil
}

// behind restores badger from the newest snapshot if it is older than that; it returns the snapshot's index.
func (s *Store) behind(snaps raft.SnapshotStore) (index uint64, restored bool, err error) {
	list, err := snaps.List()
	if err != nil {
		return 0, false, datadir.CannotOpen("snapshots", s.dir.Snapshots(), err)
	}
	if len(list) == 0 {
		return 0, false, nil
	}
	index = list[0].Index
	if uint64(s.Applied()) >= index {
		return index, false, nil
	}
	if need := uint64(list[0].Size) + copyRoom; s.lacks(need) {
		return 0, false, fmt.Errorf("%w: the state is made of a snapshot, which needs %d MB free", storage.ErrNoRoom, need>>20)
	}
	s.log.Warn("the state is older than the newest snapshot and is restored from it", "state", s.Applied(), "snapshot", index)
	_, rc, err := snaps.Open(list[0].ID)
	if err != nil {
		return 0, false, fmt.Errorf("snapshot %s: %w", list[0].ID, err)
	}
	defer rc.Close()
	return index, true, fsm{s}.Restore(rc)
}

// checkLog refuses a gap between the state and the log, which would silently lose acknowledged writes.
func (s *Store) checkLog(snapshot uint64) error {
	first, err := s.logs.FirstIndex()
	if err != nil {
		return fmt.Errorf("the log in %s: %w", s.dir.Log(), err)
	}
	last, err := s.logs.LastIndex()
	if err != nil {
		return fmt.Errorf("the log in %s: %w", s.dir.Log(), err)
	}
	applied := uint64(s.Applied())
	if end := max(last, snapshot); end < applied {
		return datadir.Damaged(s.dir.NewestLog(), "the log ends at %d, but the state is at %d: part of the log is gone", end, applied)
	}
	if plan := s.repairs.plan; plan != nil && plan.From == datadir.OwnLog && max(last, snapshot) < max(plan.Reached, 1) {
		return datadir.Damaged(s.dir.NewestLog(), "the log ends at %d, before the state that it should replace: part of the log is gone", max(last, snapshot))
	}
	if first > applied+1 {
		return datadir.Damaged(s.dir.Current(), "the log begins at %d, but the state ends at %d: part of the state is gone", first, applied)
	}
	if last > 0 && last < snapshot {
		// A crash interrupted the install of a leader's snapshot. The older entries would block new appends.
		return s.logs.DeleteRange(first, last)
	}
	if first > snapshot+1 {
		return datadir.Damaged(s.dir.Snapshots(), "the log begins at %d, but the newest snapshot ends at %d: a snapshot is gone", first, snapshot)
	}
	return nil
}
