// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/archive"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/storetest"
)

func TestLargeValuesSurviveASnapshotAndARotationOfTheCluster(t *testing.T) { // L3, L7
	slow.Costly(t)
	bubble.Test(t, func(t *testing.T) {
		c := newMemoryCrowd(t)
		all := c.threeWith(testKey, newKey)
		drive, dmi := storetest.Noise(1, 800<<10), map[string]any{"dmi": storetest.Noise(2, 4<<10)}
		ref, release, err := all[1].Stash(t.Context(), drive)
		require.NoError(t, err)
		c.leave("c3")
		n := secretNode(1, "x")
		n.InstanceInfo = map[string]any{"configdrive": ref}
		tx, hardware := putNode(n, 0), persistence.Key{Kind: persistence.KindInventory, ID: n.UUID}
		tx.Put = append(tx.Put, persistence.Put{Key: hardware, Value: &inventory.Hardware{UUID: n.UUID, Inventory: dmi}})
		storetest.Commit(t, all[1], tx)
		release()
		c.commit(all[1], putSetting("after the release", "x", 0))
		require.NoError(t, raftstore.CutLog(all[0]))
		all[2] = c.joinWith("c3", false, testKey, newKey)
		c.voters("c1", "c2", "c3")
		require.NoError(t, all[2].WaitApplied(t.Context(), all[0].Applied()))

		require.NoError(t, all[2].Keys.RotateTogether(t.Context(), ""))
		c.phase(raftstore.TurnSealed, all...)
		require.NoError(t, all[1].Keys.DropOldKey(t.Context()))
		c.phase("", all...)
		for _, s := range all {
			got, _ := s.Node(n.UUID)
			require.Equal(t, ref, got.InstanceInfo["configdrive"], "the value was rewritten")
			value, err := s.Large(ref)
			require.NoError(t, err)
			require.Len(t, value, len(drive))
			record, _ := s.Get(hardware)
			require.Equal(t, dmi, record.Value.(*inventory.Hardware).Inventory)
			report, err := archive.CheckBackup(bytes.NewReader(storetest.Backup(t, s)), [][]byte{newKey}, nil)
			require.NoError(t, err)
			require.Empty(t, report.Problems)
			require.Equal(t, 2, report.Large)
		}

		n.InstanceInfo["configdrive"] = node.Large{ID: ref.ID[1:] + "A", Key: ref.Key}
		stored, _ := all[1].Node(n.UUID)
		_, err = all[1].Commit(t.Context(), putNode(n, stored.Rev))
		var conflict *persistence.Conflict
		require.ErrorAs(t, err, &conflict, "a follower learns that the value is missing")
		require.Greater(t, conflict.Cur.Rev, stored.Rev)
	})
}
