// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/internal/config"
	"ferrite/internal/sched/ctxtime"
	"ferrite/persistence"
	"ferrite/persistence/internal/broadcast"
	"ferrite/persistence/logfile"
	"ferrite/persistence/raftstore/internal/stall"
	"ferrite/persistence/storage"
)

// A member whose disk hangs is a lost member (S7). Raft cannot tell, because heartbeats touch no disk, and it cannot be asked to step down,
// because its main loop is what hangs. So the member closes raft's connections (apart.go), stops acting as the leader, and refuses writes.

// stalls is the state of the watch over the disk.
type stalls struct {
	calls   diskCalls
	timeout time.Duration
	probe   *stall.Probe // nil = none could be made
	stop    func()       // ends the watch; nil = it has not begun

	hang    atomic.Pointer[stall.Hang] // nil = the disk answers
	changed broadcast.Event            // hang has changed
	// absent is the last hang of a replicated log's member until it has caught up again; nil = none.
	absent atomic.Pointer[stall.Hang]
}

// errHung refuses what would have to wait for the disk.
var errHung = errors.New("this conductor's disk hangs")

// watchLog begins the watch, and has it time the log's calls. The watch outlives the store's other loops, because closing may hang too.
func (s *Store) watchLog(l logfile.Store) logfile.Store {
	s.stalls.end()
	s.stalls.timeout = config.Complete(s.cfg.Bounds).DiskTimeout
	probe, err := stall.OpenProbe(s.cfg.Dir)
	if err != nil {
		s.log.Warn("no test writes can be made, so a hung disk is noticed only when it is used", "dir", s.cfg.Dir, "err", err)
	}
	watch := stall.Watch{
		Timeout: s.stalls.timeout, Kinds: s.stalls.calls.kinds(), Changed: s.noteHang, Stood: s.noteStandstill,
		Probe: func() bool { return s.probeDisk(probe) },
	}
	ctx, cancel := context.WithCancel(context.Background())
	var watching sync.WaitGroup
	watching.Go(func() {
		watch.Run(func(tick time.Duration) bool { return ctxtime.Sleep(ctx, ctxtime.ToBeat(tick)) })
	})
	s.stalls.probe, s.stalls.stop = probe, func() { cancel(); watching.Wait() }
	return s.stalls.calls.log(l)
}

// watchState has the watch time the state's calls.
func (s *Store) watchState(under storage.Storage) storage.Storage {
	return s.stalls.calls.state(under, func() {
		if s.stalls.probe != nil {
			s.stalls.probe.AwaitThaw()
		}
	})
}

// watchSnapshots has the watch time raft's calls of the snapshots.
func (s *Store) watchSnapshots(snaps raft.SnapshotStore) raft.SnapshotStore {
	return s.stalls.calls.snapshots(snaps)
}

// end ends the watch, if it has begun.
func (w *stalls) end() {
	if w.stop != nil {
		w.stop()
	}
	if w.probe != nil {
		_ = w.probe.Close() // it holds no data
	}
}

// probeDisk makes one test write, and reports whether the disk is full. An error is an answer too: the disk may be full, and a failing one
// ends the process at the next real write. While the log is idle, only these writes show how long an election would take.
func (s *Store) probeDisk(probe *stall.Probe) (full bool) {
	began := time.Now()
	synced := probe != nil && probe.Sync() == nil
	full = s.lacks(s.floor())
	if synced {
		s.elections.synced(time.Since(began))
	}
	return full
}

// noteHang acts on the start or the end of a hang. It logs last, because the log may go to the same disk.
func (s *Store) noteHang(h *stall.Hang) {
	was := s.stalls.hang.Swap(h)
	if h != nil && s.cfg.Net != nil {
		s.stalls.absent.Store(h)
	}
	s.stalls.changed.Fire()
	s.roleChanged.Fire()
	s.activity.Fire()
	switch {
	case was == nil:
		s.log.Error("the disk hangs: this conductor is not ready and changes nothing until the disk answers", "dir", s.cfg.Dir, "cause", h.String(),
			"do", "check the disk and the kernel's log; see docs/guides/TROUBLESHOOTING.md")
	case h == nil:
		s.log.Info("the disk answers again", "dir", s.cfg.Dir, "after", time.Since(was.Since).Round(time.Second))
	}
}

// noteStandstill logs that something has stopped the watch along with the rest of the process.
func (s *Store) noteStandstill(took time.Duration) {
	s.log.Warn("the whole process stood still: either it was paused, or its disk hung", "dir", s.cfg.Dir, "took", took.Round(time.Second))
}

// hung reports whether the disk hangs.
func (s *Store) hung() bool { return s.stalls.hang.Load() != nil }

// isolated reports whether this member has withdrawn from the others because its disk hangs.
func (s *Store) isolated() bool { return s.port != nil && s.hung() }

// Trouble returns what is wrong with this member's disk or data. It takes no lock of the state, and touches no file.
func (s *Store) Trouble() persistence.Trouble {
	if h := s.stalls.hang.Load(); h != nil {
		return persistence.Trouble{Kind: persistence.DiskHung, Text: h.String()}
	}
	return s.repairs.trouble()
}

// DiskAnswers reports whether test writes return. If they do while the disk counts as hung, a restart may help.
func (s *Store) DiskAnswers() bool {
	h := s.stalls.hang.Load()
	return h == nil || !h.WholeDisk
}

// AwaitHang waits until the disk hangs. It returns false if ctx ends first.
func (s *Store) AwaitHang(ctx context.Context) bool {
	for {
		changed := s.stalls.changed.Next()
		if s.hung() {
			return true
		}
		select {
		case <-ctx.Done():
			return false
		case <-changed:
		}
	}
}

// unlessHung returns the result of a call that may wait for the disk, or gives up on it when the disk hangs or ctx ends.
func unlessHung[T any](ctx context.Context, s *Store, call func() T) (result T, err error) {
	if s.hung() {
		return result, errHung
	}
	returned := make(chan T, 1)
	wait, stop := context.WithCancel(ctx)
	defer stop()
	go func() {
		returned <- call()
		stop()
	}()
	if s.AwaitHang(wait) {
		return result, errHung
	}
	select {
	case result = <-returned:
		return result, nil
	default:
		return result, ctx.Err()
	}
}
