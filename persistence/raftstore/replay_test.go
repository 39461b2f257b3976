// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/persistence"
	"ferrite/persistence/storage"
)

func liveHeap() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

func TestAReplayDoesNotHoldTheLogInMemory(t *testing.T) {
	slow.Test(t, "it writes 240 MB")
	megabytes := slow.Size(80, 40)
	cfg := raftConfigIn(t.TempDir())
	s := openRaft(t, cfg)
	want := churn(t, s, megabytes)
	last := s.Applied()
	shutRaft(t, s)
	require.NoError(t, os.RemoveAll(filepath.Join(cfg.Dir, "state-1")))

	var held atomic.Pointer[chan struct{}]
	gate := make(chan struct{})
	held.Store(&gate)
	cfg.hold = func(store storage.Storage) storage.Storage { return heldKV{store, &held} }
	s, err := Begin(cfg)
	require.NoError(t, err)
	defer s.Close()
	release := sync.OnceFunc(func() { close(gate) })
	defer release()
	before := liveHeap()
	testwait.Until(t, "raft to hand over the whole log", func() bool { return s.raft.AppliedIndex() > uint64(last) })
	require.Less(t, liveHeap()-before, int64(megabytes/2)<<20)

	release()
	require.NoError(t, s.Join())
	r, _ := s.Get(persistence.Key{Kind: persistence.KindSetting, ID: "large"})
	require.Equal(t, want, r.Value)
}
