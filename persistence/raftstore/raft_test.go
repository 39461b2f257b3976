// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"bytes"
	"io"
	"log/slog"
	"testing"

	"ferrite/internal/testkit/slow"
	"ferrite/persistence"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/seal"
	"ferrite/persistence/storetest"
)

var testKey = bytes.Repeat([]byte{7}, seal.KeySize)

func testConfig(dir string) raftstore.Config {
	return raftstore.Config{Dir: dir, Name: "c1", Key: testKey, Logger: slog.New(slog.NewTextHandler(io.Discard, nil))}
}

func open(t *testing.T, cfg raftstore.Config) *raftstore.Store {
	t.Helper()
	s, err := raftstore.Open(cfg)
	if err != nil {
		t.Fatalf("Open: %v", err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func TestRaftConforms(t *testing.T) {
	slow.Test(t, "it takes seconds of disk work")
	storetest.Run(t, func(t *testing.T) persistence.Store { return open(t, testConfig(t.TempDir())) })
}
