// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"ferrite/persistence"
)

// The documented free space limits, in bytes.
const (
	leastFree  = 64 << 20 // the least watermark
	freeForNew = 80 << 20 // more than that for a new folder
	freeForOld = 16 << 20 // for one that is in use
)

// A start without room is refused before anything is written; a folder that is in use starts with less than a new one.
func TestRoom(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	var free atomic.Uint64
	cfg := raftConfigIn(dir)
	cfg.MinFree = leastFree
	cfg.free = func(string) (uint64, error) { return free.Load(), nil }
	refused := func(at uint64, want ...string) {
		t.Helper()
		free.Store(at)
		s, err := Open(cfg)
		if err == nil {
			_ = s.Close()
			t.Fatalf("with %d bytes free: it opened", at)
		}
		for _, w := range append(want, dir, "make room") {
			if !strings.Contains(err.Error(), w) {
				t.Errorf("with %d bytes free: %v, wanted %q", at, err, w)
			}
		}
		if left, _ := filepath.Glob(filepath.Join(dir, "state-*")); len(left) > 0 && at >= leastFree {
			t.Errorf("with %d bytes free: %v was made", at, left)
		}
	}
	refused(leastFree, "is new", "64 MB free, wanted 144 MB")
	refused(leastFree+freeForNew-1, "is new")
	free.Store(leastFree + freeForNew)
	s := openRaft(t, cfg)
	putText(t, s, "a", "1")
	shutRaft(t, s)
	refused(freeForOld-1, "16383 KB free, wanted 16 MB")
	free.Store(freeForOld)
	s = openRaft(t, cfg)
	if !s.Stats().DiskLow || s.Len(persistence.KindSetting) != 1 {
		t.Errorf("with little room: %+v", s.Stats())
	}
}
