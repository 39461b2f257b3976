// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"bytes"
	"errors"
	"log/slog"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/persistence/state"
)

// CutLog drops the log, so that a member that lacks entries gets a snapshot.
func CutLog(s *Store) error {
	rc := s.raft.ReloadableConfig()
	rc.TrailingLogs = 0
	return errors.Join(s.raft.ReloadConfig(rc), s.raft.Snapshot().Error())
}

// Feeding reports whether a leader postpones the cut of its log for a member that catches up.
func Feeding(s *Store) bool { return s.Members.feeding() }

// ForgetRecentEntries commits so many empty entries that the earlier ones are read from the disk.
func ForgetRecentEntries(t *testing.T, s *Store) {
	var last raft.Future
	for range recentEntries {
		last = s.raft.Apply((&state.Entry{}).Encode(), 0)
	}
	require.NoError(t, last.Error())
}

type logInMemory struct {
	*raft.InmemStore
	raft.MonotonicLogStore
}

func (logInMemory) Close() error { return nil }

func TestABatchIsBoundedInMemoryAndOnTheWire(t *testing.T) {
	const entries, applied, size = 40, 38, 300 << 10
	logs, data := logInMemory{InmemStore: raft.NewInmemStore()}, make([]byte, size)
	lean := leanLog{logs, func() node.Rev { return applied }}
	q := &raft.AppendEntriesRequest{LeaderCommitIndex: applied}
	for i := uint64(1); i <= entries; i++ {
		require.NoError(t, logs.StoreLog(&raft.Log{Index: i, Term: i, Data: data}))
		l := new(raft.Log)
		require.NoError(t, lean.GetLog(i, l))
		require.Equal(t, i <= applied, omitted(l), "the state machine needs exactly the entries that it has not applied")
		q.Entries = append(q.Entries, l)
	}
	require.False(t, fits(q))
	for sent := uint64(0); sent < entries; {
		m, err := (&transport{logs: logs}).nextMessage(q, int(sent))
		require.NoError(t, err)
		require.True(t, fits(m))
		require.Equal(t, [2]uint64{sent, sent}, [2]uint64{m.PrevLogEntry, m.PrevLogTerm})
		for _, l := range m.Entries {
			sent++
			require.True(t, l.Index == sent && bytes.Equal(l.Data, data))
		}
		require.Equal(t, min(sent, applied), m.LeaderCommitIndex)
	}
	require.NoError(t, logs.DeleteRange(1, 5))
	_, err := (&transport{logs: logs}).nextMessage(q, 0)
	require.ErrorIs(t, err, raft.ErrLogNotFound, "an entry is never sent without its data")
}

// No known path hands the state machine an omitted entry that it lacks. If one did, skipping the entry would make replicas diverge.
func TestAnOmittedEntryIsNeverAppliedAsEmpty(t *testing.T) {
	s, err := Open(Config{Dir: t.TempDir(), Name: "c1", Key: bytes.Repeat([]byte{7}, 32), Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	defer s.Close()
	next, logs := s.Applied()+1, logInMemory{InmemStore: raft.NewInmemStore()}
	require.NoError(t, logs.StoreLog(&raft.Log{Index: uint64(next), Data: make([]byte, maxKept+1)}))
	l := new(raft.Log)
	require.NoError(t, leanLog{logs, func() node.Rev { return next }}.GetLog(uint64(next), l))
	fsm{s}.Apply(l)
	require.Error(t, s.Stopped())
	require.Less(t, s.Applied(), next)
}
