// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/storage"
)

// heldKV is a storage whose writes block until its gate is closed.
type heldKV struct {
	storage.Storage
	gate *atomic.Pointer[chan struct{}]
}

func (h heldKV) Begin() storage.Tx { return heldTx{h.Storage.Begin(), h.gate} }

type heldTx struct {
	storage.Tx
	gate *atomic.Pointer[chan struct{}]
}

func (t heldTx) Commit() error {
	if gate := t.gate.Load(); gate != nil {
		<-*gate
	}
	return t.Tx.Commit()
}

// A write is answered, read and published before the storage has it; a caller that reads the storage itself waits; and if the process
// dies before, the log has it.
func TestAnAnswerNeedsNoStorage(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	var held atomic.Pointer[chan struct{}]
	cfg := raftConfigIn(dir)
	cfg.hold = func(store storage.Storage) storage.Storage { return heldKV{store, &held} }
	s := openRaft(t, cfg)
	putText(t, s, "before", "1")
	_, done, err := s.View()
	if err != nil {
		t.Fatal(err)
	}
	done()
	gate := make(chan struct{})
	held.Store(&gate)
	var newest node.Rev
	for i := range 50 {
		newest = putText(t, s, fmt.Sprint("key", i), "2")
	}
	if rec, ok := s.Get(persistence.Key{Kind: persistence.KindSetting, ID: "key49"}); !ok || rec.Rev != newest || s.Applied() < newest {
		t.Errorf("read back: %v, %v, applied %d, wanted revision %d", rec, ok, s.Applied(), newest)
	}
	died := filepath.Join(t.TempDir(), "data")
	if err := os.CopyFS(died, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	if events, err := s.Outbox(t.Context(), 0, -1, 1000); err != nil || len(events) != 51 {
		t.Errorf("%d events in the outbox, wanted 51 (%v)", len(events), err)
	}
	viewed := make(chan struct{})
	go func() {
		defer close(viewed)
		if _, done, err := s.View(); err != nil {
			t.Error(err)
		} else {
			done()
		}
	}()
	select {
	case <-viewed:
		t.Error("the storage is read while it does not have all writes")
	case <-time.After(20 * time.Millisecond): // a little luck finds a read that does not wait
	}
	close(gate)
	<-viewed
	after := openRaft(t, raftConfigIn(died))
	for i := range 50 {
		if rec, ok := after.Get(persistence.Key{Kind: persistence.KindSetting, ID: fmt.Sprint("key", i)}); !ok || string(rec.Value.([]byte)) != "2" {
			t.Fatalf("key%d is lost: it was acknowledged before the process died", i)
		}
	}
	if n := after.Stats().OutboxDepth; n != 51 {
		t.Errorf("%d events after the restart, wanted 51", n)
	}
}

func TestARecordOnDiskIsReadWhileTheStorageWrites(t *testing.T) {
	var held atomic.Pointer[chan struct{}]
	cfg := raftConfigIn(filepath.Join(t.TempDir(), "data"))
	cfg.hold = func(store storage.Storage) storage.Storage { return heldKV{store, &held} }
	s := openRaft(t, cfg)
	gate := make(chan struct{})
	held.Store(&gate)
	defer close(gate)

	key := persistence.Key{Kind: persistence.KindJobItem, ID: "job/000001"}
	item := &inventory.JobItem{State: inventory.ItemRunning}
	create := persistence.Tx{If: []persistence.Cond{{Key: key}}, Put: []persistence.Put{{Key: key, Value: item}}}
	_, err := s.Commit(t.Context(), create)
	require.NoError(t, err)

	read := make(chan any, 2)
	go func() {
		record, _ := s.Get(key)
		read <- record.Value
		read <- s.StoredMembers("a node without an inventory")
	}()
	require.True(t, testwait.Poll(testwait.Timeout, func() bool { return len(read) == 2 }), "a read waits for the storage")
	require.Equal(t, item, <-read)
	require.Nil(t, <-read)

	var conflict *persistence.Conflict
	_, err = s.Commit(t.Context(), create)
	require.ErrorAs(t, err, &conflict)
	require.Equal(t, item, conflict.Cur.Value)
}
