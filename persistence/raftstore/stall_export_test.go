// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"ferrite/persistence/logfile"
	"ferrite/persistence/storage"
)

// IsRefusedARead asks a member for a read index, and reports whether it answers at once that it does not lead.
func IsRefusedARead(ctx context.Context, t *testing.T, from, to *Store) bool {
	t.Helper()
	l, err := from.port.open(string(to.id), time.Second)
	require.NoError(t, err)
	defer l.end()
	ctx, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
	defer cancel()
	answer, err := l.ask(ctx, callRead, nil)
	if err == nil {
		_, err = decodeOutcome(answer)
	}
	return errors.Is(err, errNotLeader)
}

// Part names the calls that a FakeDisk holds up.
type Part int32

// Parts of a FakeDisk.
const (
	NoPart Part = iota
	LogPart
	StatePart
	WholeDisk // also reads of the log, and the query of the free space, which every probe makes
)

// FakeDisk makes a store's disk slow, or makes it hang.
type FakeDisk struct {
	until   context.Context // ends every hang with the test
	hung    atomic.Int32
	latency atomic.Int64
}

// NewFakeDisk puts a FakeDisk under a store.
func NewFakeDisk(until context.Context, cfg *Config) *FakeDisk {
	d := &FakeDisk{until: until}
	cfg.wrap = func(l logfile.Store) logfile.Store { return fakeLog{l, d} }
	cfg.hold = func(s storage.Storage) storage.Storage { return fakeState{s, d} }
	cfg.free = func(string) (uint64, error) { d.wait(WholeDisk, 1); return 1 << 40, nil }
	return d
}

// Hang holds up the calls of a part until the next call of Hang.
func (d *FakeDisk) Hang(p Part) { d.hung.Store(int32(p)) }

// Slow sets the duration of one sync.
func (d *FakeDisk) Slow(latency time.Duration) { d.latency.Store(int64(latency)) }

func (d *FakeDisk) wait(p Part, syncs time.Duration) {
	time.Sleep(syncs * time.Duration(d.latency.Load()))
	hangs := func() bool { hung := Part(d.hung.Load()); return hung == p || hung == WholeDisk }
	for hangs() && d.until.Err() == nil {
		time.Sleep(50 * time.Millisecond)
	}
}

type fakeLog struct {
	logfile.Store
	d *FakeDisk
}

func (l fakeLog) StoreLogs(entries []*raft.Log) error {
	syncs := time.Duration(1)
	if entries[0].Index%3 == 0 { // as if the next file were begun
		syncs = 7
	}
	l.d.wait(LogPart, syncs)
	return l.Store.StoreLogs(entries)
}

func (l fakeLog) Set(key, value []byte) error {
	time.Sleep(4 * time.Duration(l.d.latency.Load()))
	return l.Store.Set(key, value)
}

func (l fakeLog) SetUint64(key []byte, value uint64) error {
	time.Sleep(4 * time.Duration(l.d.latency.Load()))
	return l.Store.SetUint64(key, value)
}

func (l fakeLog) GetLog(index uint64, entry *raft.Log) error {
	l.d.wait(WholeDisk, 0)
	return l.Store.GetLog(index, entry)
}

type fakeState struct {
	storage.Storage
	d *FakeDisk
}

func (s fakeState) Begin() storage.Tx { return fakeTx{s.Storage.Begin(), s.d} }

type fakeTx struct {
	storage.Tx
	d *FakeDisk
}

func (t fakeTx) Commit() error {
	t.d.wait(StatePart, 4)
	return t.Tx.Commit()
}

// ElectionTimeout is what raft would give the next election.
func (s *Store) ElectionTimeout() time.Duration { return s.raft.ReloadableConfig().ElectionTimeout }

// Crash stops raft, so that Close hands nothing over.
func (s *Store) Crash() {
	s.port.end()
	_ = s.raft.Shutdown().Error()
}
