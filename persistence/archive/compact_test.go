// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive_test

import (
	"bytes"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/persistence"
	"ferrite/persistence/archive"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/storetest"
)

func TestCompactShrinksAStoppedFolderAndKeepsItsData(t *testing.T) {
	slow.Costly(t)
	quiet, silent := slog.New(slog.DiscardHandler), func(string, uint64, uint64) {}
	cfg := raftstore.Config{Dir: t.TempDir(), Name: "c1", Key: storetest.GoldenKey, Logger: quiet}
	_, err := archive.Compact(t.Context(), cfg.Dir, quiet, silent)
	require.ErrorContains(t, err, "has no log")
	s, err := raftstore.Open(cfg)
	require.NoError(t, err)
	k := persistence.Key{Kind: persistence.KindSetting, ID: "large"}
	put := func(s persistence.Store, value []byte) {
		r, _ := s.Get(k)
		storetest.Commit(t, s, persistence.Tx{If: []persistence.Cond{{Key: k, Rev: r.Rev}}, Put: []persistence.Put{{Key: k, Value: value}}})
	}
	for i := range 80 {
		put(s, bytes.Repeat([]byte{byte(i)}, 350<<10))
	}
	put(s, []byte("last"))
	_, err = archive.Compact(t.Context(), cfg.Dir, quiet, silent)
	require.ErrorContains(t, err, "is in use")
	require.NoError(t, s.Close())

	done, err := archive.Compact(t.Context(), cfg.Dir, quiet, silent)
	require.NoError(t, err)
	assert.Less(t, done.After.Log, done.Before.Log)
	assert.Less(t, done.After.State, uint64(2<<20))
	report, err := archive.CheckDir(cfg.Dir, [][]byte{cfg.Key}, nil)
	require.NoError(t, err)
	assert.Empty(t, report.Problems)
	s, err = raftstore.Open(cfg)
	require.NoError(t, err)
	defer s.Close()
	r, _ := s.Get(k)
	assert.Equal(t, []byte("last"), r.Value)
	put(s, []byte("next"))
}
