// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"io"

	"github.com/hashicorp/raft"

	"ferrite/persistence/logfile"
	"ferrite/persistence/raftstore/internal/stall"
	"ferrite/persistence/storage"
)

// diskCalls counts the calls of the files in a data folder. The zero value is ready for use.
type diskCalls struct {
	logWrites, logReads, logCuts         stall.Calls
	stateWrites, stateReads, stateCopies stall.Calls
	snapshotCalls, snapshotPasses        stall.Calls
}

// kinds lists the calls for the watch.
func (calls *diskCalls) kinds() []stall.Kind {
	return []stall.Kind{
		{Calls: &calls.logWrites, Name: "a write of the log"},
		{Calls: &calls.logReads, Name: "a read of the log"},
		{Calls: &calls.logCuts, Name: "a cut of the log", Bulk: true},
		{Calls: &calls.stateWrites, Name: "a write of the state", WaitsForRoom: true},
		{Calls: &calls.stateReads, Name: "a read of the state"},
		{Calls: &calls.stateCopies, Name: "a rewrite of the state", Bulk: true, WaitsForRoom: true},
		{Calls: &calls.snapshotCalls, Name: "a read or write of a snapshot"},
		{Calls: &calls.snapshotPasses, Name: "the check or sync of a snapshot", Bulk: true},
	}
}

// log returns a log whose calls are counted.
func (calls *diskCalls) log(l logfile.Store) logfile.Store { return countedLog{l, calls} }

type countedLog struct {
	logfile.Store
	calls *diskCalls
}

// GetLog implements raft.LogStore.
func (l countedLog) GetLog(index uint64, entry *raft.Log) error {
	defer l.calls.logReads.Begin().End()
	return l.Store.GetLog(index, entry)
}

// StoreLog implements raft.LogStore.
func (l countedLog) StoreLog(entry *raft.Log) error {
	defer l.calls.logWrites.Begin().End()
	return l.Store.StoreLog(entry)
}

// StoreLogs implements raft.LogStore.
func (l countedLog) StoreLogs(entries []*raft.Log) error {
	defer l.calls.logWrites.Begin().End()
	return l.Store.StoreLogs(entries)
}

// DeleteRange implements raft.LogStore.
func (l countedLog) DeleteRange(from, to uint64) error {
	defer l.calls.logCuts.Begin().End()
	return l.Store.DeleteRange(from, to)
}

// Set implements raft.StableStore.
func (l countedLog) Set(key, value []byte) error {
	defer l.calls.logWrites.Begin().End()
	return l.Store.Set(key, value)
}

// SetUint64 implements raft.StableStore.
func (l countedLog) SetUint64(key []byte, value uint64) error {
	defer l.calls.logWrites.Begin().End()
	return l.Store.SetUint64(key, value)
}

// state returns a storage whose calls are counted. It calls beforeCommit as a part of each commit. Scans are not counted, because they take
// as long as their callers do.
func (calls *diskCalls) state(s storage.Storage, beforeCommit func()) storage.Storage {
	return &countedState{s, calls, beforeCommit}
}

type countedState struct {
	storage.Storage
	calls        *diskCalls
	beforeCommit func()
}

// Begin implements storage.Storage. It waits for the last step of a rewrite.
func (s *countedState) Begin() storage.Tx {
	defer s.calls.stateCopies.Begin().End()
	return countedTx{s.Storage.Begin(), s}
}

// View implements storage.Storage.
func (s *countedState) View() storage.View { return countedView{s.Storage.View(), s.calls} }

type countedTx struct {
	storage.Tx
	s *countedState
}

// Commit implements storage.Tx.
func (t countedTx) Commit() error {
	defer t.s.calls.stateWrites.Begin().End()
	t.s.beforeCommit()
	return t.Tx.Commit()
}

type countedView struct {
	storage.View
	calls *diskCalls
}

// Get implements storage.View.
func (v countedView) Get(key []byte) ([]byte, error) {
	defer v.calls.stateReads.Begin().End()
	return v.View.Get(key)
}

// snapshots returns a store of snapshots whose calls are counted.
func (calls *diskCalls) snapshots(s raft.SnapshotStore) raft.SnapshotStore {
	return countedSnapshots{s, calls}
}

type countedSnapshots struct {
	raft.SnapshotStore
	calls *diskCalls
}

// Create implements raft.SnapshotStore.
func (s countedSnapshots) Create(v raft.SnapshotVersion, index, term uint64, servers raft.Configuration, at uint64, t raft.Transport) (raft.SnapshotSink, error) {
	defer s.calls.snapshotCalls.Begin().End()
	sink, err := s.SnapshotStore.Create(v, index, term, servers, at, t)
	if err != nil {
		return nil, err
	}
	return countedSink{sink, s.calls}, nil
}

// List implements raft.SnapshotStore.
func (s countedSnapshots) List() ([]*raft.SnapshotMeta, error) {
	defer s.calls.snapshotCalls.Begin().End()
	return s.SnapshotStore.List()
}

// Open implements raft.SnapshotStore. It reads the whole snapshot for its checksum.
func (s countedSnapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	defer s.calls.snapshotPasses.Begin().End()
	meta, content, err := s.SnapshotStore.Open(id)
	if err != nil {
		return nil, nil, err
	}
	return meta, countedReader{content, s.calls}, nil
}

type countedReader struct {
	io.ReadCloser
	calls *diskCalls
}

// Read implements io.Reader.
func (r countedReader) Read(p []byte) (int, error) {
	defer r.calls.snapshotCalls.Begin().End()
	return r.ReadCloser.Read(p)
}

type countedSink struct {
	raft.SnapshotSink
	calls *diskCalls
}

// Write implements io.Writer.
func (k countedSink) Write(p []byte) (int, error) {
	defer k.calls.snapshotCalls.Begin().End()
	return k.SnapshotSink.Write(p)
}

// Close implements io.Closer.
func (k countedSink) Close() error {
	defer k.calls.snapshotPasses.Begin().End()
	return k.SnapshotSink.Close()
}

// Cancel implements raft.SnapshotSink.
func (k countedSink) Cancel() error {
	defer k.calls.snapshotPasses.Begin().End()
	return k.SnapshotSink.Cancel()
}
