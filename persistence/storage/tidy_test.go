// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"ferrite/persistence/harm"
)

// TestTidiedStateIsWhole: a state that is killed after value log garbage collection passes the check and has all its data. Version 0.1.0
// leaves such states.
func TestTidiedStateIsWhole(t *testing.T) {
	const keys = 24
	dir, log := t.TempDir(), slog.New(slog.DiscardHandler)
	open := func(dir string) *Badger {
		t.Helper()
		b, err := Open(dir, log)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	logs := func() int {
		list, err := filepath.Glob(filepath.Join(dir, "*.vlog"))
		if err != nil {
			t.Fatal(err)
		}
		return len(list)
	}
	padding := bytes.Repeat([]byte("x"), 8<<10)
	text := func(life, i int) string { return fmt.Sprintf("life %d, key %d %s", life, i, padding) }
	want := map[string]string{}
	gone := 0
	for life := 0; gone <= 0; life++ { // each run adds a table; after a few, badger compacts and finds stale values
		if life == 60 {
			t.Fatal("no value log was ever tidied away")
		}
		b := open(dir)
		b.compactors.release() // Flatten stops and starts them
		for i := range keys {
			if life > 0 && i%8 == 3 { // stays, and is to be moved
				continue
			}
			key := fmt.Sprint("key ", i)
			want[key] = text(life, i)
			tx := b.Begin()
			if err := tx.Set([]byte(key), []byte(want[key])); err != nil {
				t.Fatal(err)
			}
			if err := tx.Commit(); err != nil {
				t.Fatal(err)
			}
		}
		if err := b.db.Flatten(1); err != nil { // compacts now what badger would when it has time
			t.Fatal(err)
		}
		before := logs()
		if err := b.db.RunValueLogGC(0.5); err != nil && !errors.Is(err, badger.ErrNoRewrite) {
			t.Fatal(err)
		}
		gone = before - logs()
		if gone > 0 {
			killed := open(harm.Copy(t, dir))
			v := killed.View()
			found := 0
			if err := v.Scan(nil, nil, func(key []byte, value func() ([]byte, error)) (bool, error) {
				got, err := value()
				if found++; string(got) != want[string(key)] {
					t.Errorf("%s: %.40q, wanted %.40q", key, got, want[string(key)])
				}
				return true, err
			}); err != nil || found != keys {
				t.Errorf("%d keys, wanted %d: %v", found, keys, err)
			}
			v.Close()
			if err := killed.Close(); err != nil {
				t.Error(err)
			}
		}
		if err := b.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
