// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/persistence/logfile"
	"ferrite/persistence/storage"
)

// A disk has two marks. Below the watermark a member proposes no records except for single power commands, but still stores the entries of others: members' disks tend to
// fill together, and they must go on electing, reading and trimming. Below the floor it stores nothing more. It then closes raft's
// connections until there is room (apart.go).

const (
	mostFloor = 64 << 20
	// copyRoom is the free space that a snapshot or a rewrite leaves for the writes that go on beside it.
	copyRoom = 12 << 20
	// appendRoom is the free space that an append leaves: the log's next file, and the state's copy of the entries.
	appendRoom = logfile.SegmentSize + 8<<20
	// tinyAppend is the size up to which an append is never refused. The entries of an election fit into the file that the log has.
	tinyAppend = 256
)

// floor is the free space below which this member stores no entries.
func (s *Store) floor() uint64 { return min(max(s.minFree/2, appendRoom), mostFloor) }

// watermark is the free space below which this member proposes no records. It does not depend on the data: the image cache, the console
// recordings and "ferrite doctor" all derive their limits from the same setting.
func (s *Store) watermark() uint64 { return max(s.minFree, s.floor()) }

// checkFloor stops and resumes the storing of entries. Resuming takes more room than stopping, so that a member does not come and go.
func (s *Store) checkFloor(free uint64) {
	need := s.floor()
	if s.full.Load() {
		need = min(need+need/2, s.watermark())
	}
	need = max(need, s.lacked())
	full := free < need
	if !full {
		s.refused.Store(nil)
	}
	s.fullApart.Store(full && s.port != nil && !s.soleVoter())
	switch was := s.full.Swap(full); {
	case full && !was:
		s.log.Error("the disk is full: this conductor takes no entries of the log until there is room", "dir", s.cfg.Dir, "free_bytes", free, "min_bytes", need)
	case was && !full:
		s.log.Info("the disk has room again: this conductor takes entries of the log", "dir", s.cfg.Dir, "free_bytes", free)
	}
}

// soleVoter reports whether no other member could lead. Such a member stays connected, because the others need it for their reads.
func (s *Store) soleVoter() bool {
	voters := s.Members.Voters()
	return len(voters) == 1 && voters[0] == s.cfg.Name
}

// FullDisks names the voters whose lack of space leaves the log without a majority; none = space is not what it lacks.
func (ms *Members) FullDisks() []string {
	n := ms.s.cfg.Net
	if n == nil || n.LowDisks == nil {
		return nil
	}
	voters, live, low := ms.Voters(), n.Live(), n.LowDisks()
	needed := len(voters)/2 + 1
	there := slices.DeleteFunc(voters, func(name string) bool { return !slices.Contains(live, name) })
	full := slices.DeleteFunc(slices.Clone(there), func(name string) bool { return !slices.Contains(low, name) })
	if len(there) < needed || len(there)-len(full) >= needed {
		return nil
	}
	slices.Sort(full)
	return full
}

// shortage is a write that did not fit. The member counts as full until the write would fit, but only for a while, because the next one may
// be smaller.
type shortage struct {
	need  uint64 // free bytes
	until time.Time
}

// lacked returns the free bytes that the last refused write needs; 0 = none.
func (s *Store) lacked() uint64 {
	if r := s.refused.Load(); r != nil && time.Now().Before(r.until) {
		return r.need
	}
	return 0
}

// lacks reports whether the disk has less than that many bytes free.
func (s *Store) lacks(need uint64) bool {
	free, err := s.cfg.disk().Space()
	return err == nil && free < need
}

// refuse notes a shortage that lasts for some seconds at most, and returns its error.
func (s *Store) refuse(need uint64, seconds time.Duration) error {
	s.refused.Store(&shortage{need, time.Now().Add(seconds * s.cfg.second)})
	hint(s.lookNow)
	return storage.ErrNoRoom
}

// hint signals a goroutine, unless a signal is pending.
func hint(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// roomyLog refuses an append that could fill the disk between two checks. Nothing is written then, so raft may try again.
type roomyLog struct {
	logfile.Store
	s         *Store
	truncated atomic.Bool
}

// DeleteRange implements raft.LogStore.
func (l *roomyLog) DeleteRange(from, to uint64) error {
	if last, err := l.LastIndex(); err == nil && to >= last {
		l.truncated.Store(true) // raft keeps a wrong last index if the append after a truncation of the tail fails
	}
	return l.Store.DeleteRange(from, to)
}

// StoreLog implements raft.LogStore.
func (l *roomyLog) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

// StoreLogs implements raft.LogStore.
func (l *roomyLog) StoreLogs(entries []*raft.Log) error {
	var size uint64
	for _, e := range entries {
		if e.Type == raft.LogCommand { // a leader adopts a new membership even if its entry was refused
			size += uint64(len(e.Data))
		}
	}
	if need := appendRoom + 2*size; !l.truncated.Swap(false) && size > tinyAppend && l.s.lacks(need) {
		return l.s.refuse(need, 5)
	}
	defer l.s.activity.Fire()
	return l.Store.StoreLogs(entries)
}

// roomySnapshots refuses a leader's snapshot if the disk cannot take both it and the state that is made of it.
type roomySnapshots struct {
	raft.SnapshotStore
	s *Store
}

// Create implements raft.SnapshotStore.
func (r roomySnapshots) Create(v raft.SnapshotVersion, index, term uint64, servers raft.Configuration, at uint64, t raft.Transport) (raft.SnapshotSink, error) {
	sink, err := r.SnapshotStore.Create(v, index, term, servers, at, t)
	if err != nil || index <= uint64(r.s.Applied()) { // this member's own snapshots have their checks in Persist
		return sink, err
	}
	return &receivedSink{SnapshotSink: sink, s: r.s}, nil
}

type receivedSink struct {
	raft.SnapshotSink
	s    *Store
	size uint64
}

// Write implements io.Writer.
func (k *receivedSink) Write(p []byte) (int, error) {
	k.size += uint64(len(p))
	if k.s.lacks(k.s.floor() + k.size) {
		return 0, k.s.refuse(k.s.floor()+3*k.size, 60) // twice its size has just proved too much, and each try sends all of it
	}
	return k.SnapshotSink.Write(p)
}
