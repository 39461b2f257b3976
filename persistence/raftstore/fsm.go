// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/hashicorp/raft"

	"ferrite/internal/host/gcburst"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/logfile"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
)

// fsm is the replica as raft's state machine. raft calls it from one goroutine.
type fsm struct{ s *Store }

var _ raft.BatchingFSM = fsm{}

// Apply implements raft.FSM.
func (m fsm) Apply(l *raft.Log) any { return m.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch implements raft.BatchingFSM: one storage transaction for all, unless they have more than applyBytes.
func (m fsm) ApplyBatch(logs []*raft.Log) []any {
	if node.Rev(logs[len(logs)-1].Index) <= m.s.known {
		return make([]any, len(logs)) // replayed at a start: the state holds it, loaded or not
	}
	<-m.s.loaded
	if replicated := m.s.port != nil; replicated && len(logs) >= burstEntries {
		gcburst.Begin()
	}

	out, batch, size := make([]any, 0, len(logs)), make([]state.LogEntry, 0, len(logs)), 0
	for i, l := range logs {
		e := state.LogEntry{Rev: node.Rev(l.Index), Data: m.command(l)}
		batch, size = append(batch, e), size+len(e.Data)
		if size < applyBytes && i < len(logs)-1 {
			continue
		}
		m.s.entryBytes.Add(uint64(size))
		for _, o := range m.s.Apply(batch) {
			out = append(out, o)
		}
		clear(batch)
		batch, size = batch[:0], 0
	}
	return out
}

// burstEntries is the length of a batch which shows that writers queue. Replication copies each entry several times, so the collector
// would then take an eighth of the CPU.
const burstEntries = 16

// applyBytes bounds the data of the entries that are applied together.
const applyBytes = 4 << 20

// command returns the data of a command, and nil for any other entry. It reads what leanLog has left out, unless the state holds the entry.
func (m fsm) command(l *raft.Log) []byte {
	if l.Type != raft.LogCommand {
		return nil
	}
	if !omitted(l) || node.Rev(l.Index) <= m.s.Applied() {
		return l.Data
	}
	var whole raft.Log
	if err := m.s.logs.GetLog(l.Index, &whole); err != nil {
		m.s.Stop(fmt.Errorf("reading log entry %d: %w", l.Index, err))
	}
	return whole.Data
}

// Snapshot implements raft.FSM: a point in time of the storage, written out later.
func (m fsm) Snapshot() (raft.FSMSnapshot, error) {
	<-m.s.loaded
	if err := m.s.compactor.roomForCopy(); err != nil {
		return nil, err
	}
	v, done, err := m.s.View()
	if err != nil {
		return nil, err
	}
	return &snapshot{c: m.s.compactor, view: v, info: m.s.BackupInfo(), done: done}, nil
}

type snapshot struct {
	c    *compactor
	view storage.View
	info state.BackupInfo
	done func()
}

// Persist implements raft.FSMSnapshot. The stream has the form of a backup and takes little memory.
func (s *snapshot) Persist(sink raft.SnapshotSink) error {
	w := &logfile.CountingWriter{Writer: sink, Wrote: func(bytes uint64) error { return s.c.copied(persistence.StepSnapshot, bytes) }}
	if _, err := state.WriteBackup(w, s.view, s.info); err != nil {
		_ = sink.Cancel()
		return fmt.Errorf("snapshot: %w", s.c.s.repairs.noteCopy(err))
	}
	return sink.Close()
}

// Release implements raft.FSMSnapshot.
func (s *snapshot) Release() { s.done() }

// Restore implements raft.FSM: the snapshot goes into a new state folder beside the old one, which is then swapped with
// its indexes in one step (R5). Until then readers see the old state.
func (m fsm) Restore(rc io.ReadCloser) error {
	s := m.s
	defer s.repairs.state.replace()()
	s.compactor.mu.Lock()
	defer s.compactor.mu.Unlock()
	former := s.compactor.store
	path, err := s.dir.NextState()
	if err != nil {
		return err
	}
	store, l, err := s.restoreInto(path, rc)
	if err != nil {
		return err
	}
	if err := s.useState(path); err != nil {
		return errors.Join(err, store.Close())
	}
	store.OnDamage(s.damagedState)
	if err := s.Adopt(s.writeBehind(store), l)(); err != nil {
		return err
	}
	if err := os.RemoveAll(former.Dir()); err != nil {
		s.log.Warn("the former state is deleted at the next start", "err", err)
	}
	return nil
}

// writeBehind makes a database the state's storage. The caller holds the compactor's lock, unless the compactor does not run yet.
func (s *Store) writeBehind(store *storage.Badger) *storage.Behind {
	store.WaitForRoom(s.life.Done())
	s.compactor.store = storage.NewRewritable(store, s.log)
	var under storage.Storage = s.compactor.store
	if s.cfg.hold != nil {
		under = s.cfg.hold(under)
	}
	return storage.WriteBehind(s.watchState(under), func(err error) { _ = s.CannotWrite(err) })
}

// restoreInto fills a new database from a backup and loads it. It writes the applied index and the digest last: the pairs span many transactions, and if
// the disk loses the newest ones, the rest must not look complete.
func (s *Store) restoreInto(path string, from io.Reader) (*storage.Badger, *state.Loaded, error) {
	store, err := storage.Open(path, s.log)
	if err != nil {
		return nil, nil, err
	}
	fail := func(err error) (*storage.Badger, *state.Loaded, error) {
		_ = store.Remove()
		return nil, nil, fmt.Errorf("restoring a snapshot: %w", err)
	}
	batch := store.Batch()
	defer batch.Cancel()
	var m state.Measurement // the snapshot's own digest may be one that an older version has left stale
	if _, err := state.ReadBackup(from, func(key, value []byte) error {
		if m.Add(key, value); state.IsMark(key) {
			return nil
		}
		return batch.Set(key, value)
	}); err != nil {
		return fail(err)
	}
	if err := batch.Flush(); err != nil {
		return fail(err)
	}
	last := store.Begin()
	defer last.Discard()
	if err := errors.Join(state.MarkComplete(last, m.Found), last.Commit()); err != nil {
		return fail(err)
	}
	l, err := s.Load(store)
	if err != nil {
		return fail(err)
	}
	return store, l, nil
}
