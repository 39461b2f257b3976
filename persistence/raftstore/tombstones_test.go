// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"bytes"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/persistence"
	"ferrite/persistence/archive"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/storetest"
)

// bury writes the tombstones of the nodes with the numbers from first to last. A node's number is its epoch, and the order of deletion.
func bury(t *testing.T, s persistence.Store, first, last uint64, ago time.Duration) {
	t.Helper()
	var tx persistence.Tx
	for i := first; i <= last; i++ {
		key := persistence.Key{Kind: persistence.KindTombstone, ID: fmt.Sprint(i)}
		tx.If = []persistence.Cond{{Key: key}}
		tx.Put = append(tx.Put, persistence.Put{Key: key, Value: &persistence.Tombstone{Epoch: i, Deleted: time.Now().Add(time.Duration(i) - ago)}})
		if len(tx.Put) == 500 || i == last {
			storetest.Commit(t, s, tx)
			tx = persistence.Tx{}
		}
	}
}

func formerEpoch(s persistence.Store, id string) uint64 {
	epoch, _ := persistence.FormerEpoch(s, id)
	return epoch
}

func TestTombstonesExpireByNumberAndAge(t *testing.T) { // S15, L5
	bubble.Test(t, func(t *testing.T) {
		s := open(t, testConfig(t.TempDir()))
		bury(t, s, 1, 999, 2*persistence.TombstoneAge)
		time.Sleep(time.Minute)
		require.Equal(t, 1, s.Len(persistence.KindTombstone), "only the floor")

		bury(t, s, 1000, 3200, persistence.TombstoneAge-3*time.Minute)
		time.Sleep(time.Minute)
		require.True(t, s.NewFormats())
		require.Equal(t, persistence.MaxTombstones+1, s.Len(persistence.KindTombstone), "the newest and the floor")
		require.EqualValues(t, 2200, formerEpoch(s, "5"))
		require.EqualValues(t, 2201, formerEpoch(s, "2201"))

		bury(t, s, 1, 1, 0)
		time.Sleep(3 * time.Minute)
		require.Equal(t, 2, s.Len(persistence.KindTombstone), "the recent one and the floor")
		applied := s.Applied()
		time.Sleep(time.Minute)
		require.Equal(t, applied, s.Applied(), "a search that finds nothing writes nothing")

		cfg := testConfig(filepath.Join(t.TempDir(), "restored"))
		_, err := archive.Restore(bytes.NewReader(storetest.Backup(t, s)), archive.RestoreConfig{Dir: cfg.Dir, Name: cfg.Name, Keys: [][]byte{cfg.Key}})
		require.NoError(t, err)
		restored, err := raftstore.Open(cfg)
		require.NoError(t, err)
		defer restored.Close()
		require.EqualValues(t, 3200+1000, formerEpoch(restored, "5"))
		require.True(t, restored.NewFormats(), "older conductors must stay out")
	})
}
