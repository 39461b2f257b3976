// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"log/slog"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/persistence"
	"ferrite/persistence/state"
)

// looksPerSecond is the rate of disk checks. At full write speed, the space below the watermark must last between two checks.
const looksPerSecond = 5

// keep checks the outbox once a second. It checks the disk five times a second while the log grows or the disk is low, and otherwise once.
func (s *Store) keep(ctx context.Context) {
	var trimmed time.Time
	for activity, busy := s.activity.Next(), true; ; {
		pause, wake := s.cfg.second, activity
		if busy {
			pause, wake = s.cfg.second/looksPerSecond, nil
		}
		select {
		case <-ctx.Done():
			return
		case <-wake:
		case <-s.lookNow:
		case <-time.After(ctxtime.ToBeat(pause)):
		}
		busy, activity = isClosed(activity), s.activity.Next()
		s.checkDisk()
		busy = busy || s.low.Load()
		if second := time.Now().Truncate(s.cfg.second); !second.Equal(trimmed) {
			trimmed = second
			s.trimOverdue(ctx)
		}
	}
}

// checkDisk sets and clears the watermark: badger dies of SIGBUS on a full disk, so writes stop earlier.
func (s *Store) checkDisk() {
	free, err := s.cfg.disk().Space()
	if err != nil {
		s.log.Warn("free disk space is not known", "dir", s.cfg.Dir, "err", err)
		return
	}
	s.diskFree.Store(free)
	if s.raft != nil {
		defer s.checkFloor(free) // a leader hands over before it closes its connections
	}
	watermark := max(s.watermark(), s.lacked())
	low := free < watermark
	if s.low.Swap(low) == low {
		return
	}
	level := slog.LevelInfo
	if low {
		level = slog.LevelError
		hint(s.compactor.wake)
		if s.raft != nil { // another member may have space
			if err := s.Members.Yield(); err != nil {
				s.log.Debug("no other member leads the log", "err", err)
			}
		}
	}
	s.log.Log(context.Background(), level, "disk watermark", "dir", s.cfg.Dir, "free_bytes", free, "min_bytes", watermark, "writes_refused", low)
}

// Stats implements Store.
func (s *Store) Stats() persistence.Stats {
	st := s.Replica.Stats()
	st.DiskFree, st.DiskLow = s.diskFree.Load(), s.low.Load()
	st.Trouble, st.Upkeep = s.Trouble(), s.repairs.upkeep()
	return st
}

// trimOverdue drops what is beyond the outbox's bounds, one log entry at a time (N2).
func (s *Store) trimOverdue(ctx context.Context) {
	if !s.leading() || s.full.Load() || s.hung() {
		return
	}
	for t := s.Overdue(s.cfg.Clock()); t != nil && ctx.Err() == nil; t = s.Overdue(s.cfg.Clock()) {
		before := s.Stats().OutboxDropped
		if _, err := s.propose(ctx, &state.Entry{Trim: t}); err != nil {
			s.log.Warn("the outbox is over its bounds and cannot be trimmed", "err", err)
			return
		}
		if t.Dropped {
			s.log.Warn("unpublished events dropped from the outbox", "events", s.Stats().OutboxDropped-before)
		}
	}
}
