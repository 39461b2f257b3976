// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/persistence"
	"ferrite/persistence/harm"
	"ferrite/persistence/memory"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
	"ferrite/persistence/storetest"
)

// R3: what only the newest memory table held is applied from the log again, from a snapshot where the log does not reach back;
// where neither does, the start is refused.
func TestEmptyMemoryTableIsAppliedAgain(t *testing.T) {
	live := t.TempDir()
	s := openRaft(t, raftConfigIn(live))
	value := strings.Repeat("value ", 256) // in value logs, too
	for i := range 10 {
		putText(t, s, fmt.Sprint("old ", i), value)
	}
	shutRaft(t, s)
	s = openRaft(t, raftConfigIn(live))
	for i := range 10 {
		putText(t, s, fmt.Sprint("new ", i), value)
	}
	want, whole := picture(t, s), harm.Copy(t, live)
	rc := s.raft.ReloadableConfig()
	rc.TrailingLogs = 1
	if err := errors.Join(s.raft.ReloadConfig(rc), s.raft.Snapshot().Error()); err != nil {
		t.Fatal(err)
	}
	putText(t, s, "last", value)
	wantShort, short := picture(t, s), harm.Copy(t, live)
	shutRaft(t, s)
	for name, c := range map[string]struct {
		dir, want string
		bare      bool // the snapshots are gone as well
	}{
		"log":      {whole, want, false},
		"snapshot": {short, wantShort, false},
		"neither":  {short, "", true},
	} {
		t.Run(name, func(t *testing.T) {
			dir := harm.Copy(t, c.dir)
			mems := harm.Files(t, filepath.Join(dir, "state-1"), ".mem")
			harm.Hollow(t, mems[len(mems)-1], false)
			if c.bare {
				remove(t, dir, "snapshots")
			}
			s, err := Open(raftConfigIn(dir))
			if c.bare {
				if err == nil || !strings.Contains(err.Error(), "part of the state is gone") {
					t.Errorf("opened: %v", err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			if got := picture(t, s); got != c.want {
				t.Errorf("started with something else: %s", firstDifference(got, c.want))
			}
		})
	}
}

// R3: a state that is restored from a snapshot records its applied index only when it is complete.
func TestEmptyMemoryTableOfRestoredState(t *testing.T) {
	slow.Costly(t)
	const records = 18_000 // small enough to stay out of the value log: more than one memory table
	from := memory.New(memory.Options{})
	for done := 0; done < records; {
		tx := persistence.Tx{If: []persistence.Cond{{Key: persistence.Key{Kind: persistence.KindSetting, ID: "none"}}}}
		for range 600 {
			tx.Put = append(tx.Put, persistence.Put{Key: persistence.Key{Kind: persistence.KindSetting, ID: fmt.Sprintf("%06d", done)}, Value: bytes.Repeat([]byte("x"), 180)})
			done++
		}
		storetest.Commit(t, from, tx)
	}
	var kept bytes.Buffer
	newest, err := from.Backup(&kept)
	if err != nil {
		t.Fatal(err)
	}
	s := openRaft(t, raftConfigIn(t.TempDir()))
	live := t.TempDir()
	store, _, err := s.restoreInto(live, &kept)
	if err != nil {
		t.Fatal(err)
	}
	if at, err := state.AppliedIn(store); at != newest || err != nil {
		t.Fatalf("it is at %d, wanted %d: %v", at, newest, err)
	}
	testwait.Until(t, "the memory tables to be flushed", func() bool { return len(harm.Files(t, live, ".mem")) <= 1 })
	dir := harm.Copy(t, live)
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}
	harm.Hollow(t, harm.Files(t, dir, ".mem")[0], false)
	b, err := storage.Open(dir, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	if at, err := state.AppliedIn(b); at != 0 || err != nil {
		t.Errorf("half a state says that it is at %d, %v", at, err)
	}
	if _, err := s.Load(b); err == nil || !strings.Contains(err.Error(), "does not say up to which entry") {
		t.Errorf("half a state was taken for a whole one: %v", err)
	}
}
