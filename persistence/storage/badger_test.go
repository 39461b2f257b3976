// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// TestCloseEndsOnALostDisk: a store on a failed disk closes with an error, so that its conductor exits. What was committed is there when
// the disk is back.
func TestCloseEndsOnALostDisk(t *testing.T) {
	slow.Test(t, "it waits for a real timeout")
	dir := filepath.Join(t.TempDir(), "state")
	store, err := Open(dir, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	tx := store.Begin()
	if err := errors.Join(tx.Set([]byte("k"), []byte("v")), tx.Commit()); err != nil {
		t.Fatal(err)
	}
	away := dir + "-away"
	if err := os.Rename(dir, away); err != nil {
		t.Fatal(err)
	}
	closed := make(chan error, 1)
	go func() { closed <- store.Close() }()
	select {
	case err := <-closed:
		if err == nil || !strings.Contains(err.Error(), "no such file") {
			t.Errorf("closed with %v: wanted what the disk said", err)
		}
	case <-time.After(30 * time.Second):
		t.Fatal("the store is still being closed")
	}
	if err := os.Rename(away, dir); err != nil {
		t.Fatal(err)
	}
	var again *Badger
	// Badger itself still holds the folder for a moment.
	if !testwait.Poll(testwait.Timeout, func() bool { again, err = Open(dir, slog.New(slog.DiscardHandler)); return err == nil }) {
		t.Fatal(err)
	}
	v := again.View()
	value, err := v.Get([]byte("k"))
	if err != nil || string(value) != "v" {
		t.Errorf("found %q, %v: wanted what was committed", value, err)
	}
	v.Close()
	if err := again.Close(); err != nil {
		t.Error(err)
	}
}
