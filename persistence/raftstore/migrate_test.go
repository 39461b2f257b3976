// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/storetest"
)

func machineID(i byte) string { return fmt.Sprintf("00000000-0000-4000-8000-%012d", i) }

func inventoryKey(i byte) persistence.Key {
	return persistence.Key{Kind: persistence.KindInventory, ID: machineID(i)}
}

func putInventory(i byte, size int) persistence.Tx {
	value := &inventory.Hardware{UUID: machineID(i), Inventory: map[string]any{"dmi": storetest.Noise(i, size)}}
	return persistence.Tx{If: []persistence.Cond{{Key: inventoryKey(i)}}, Put: []persistence.Put{{Key: inventoryKey(i), Value: value}}}
}

// putMachine writes a node with a drive, and its inventory.
func putMachine(i byte) persistence.Tx {
	tx := putInventory(i, 40<<10)
	n := &node.Node{UUID: machineID(i), InstanceInfo: map[string]any{"configdrive": storetest.Noise(100+i, 40<<10)}}
	tx.Put = append(tx.Put, persistence.Put{Key: persistence.Key{Kind: persistence.KindNode, ID: n.UUID}, Value: n})
	return tx
}

// moved waits until no member knows of a record with inline parts.
func (c *crowd) moved(all ...*raftstore.Store) {
	c.t.Helper()
	for _, s := range all {
		c.eventually("all records are moved", func() bool { return s.NewFormats() && s.CountInline() == 0 })
	}
}

// onLowDisk pauses the move.
func onLowDisk(cfg *raftstore.Config) { cfg.MinFree = math.MaxUint64 / 4 }

func TestOldRecordsAreMovedWithoutAChange(t *testing.T) { // L1
	t.Parallel()
	inBubble(t, func(t *testing.T, c *crowd) {
		const machines = 12 // they need several entries
		c.join("c1", true)
		c.leave("c1")
		s := c.joinAs("c1", true, onLowDisk)
		var revs []node.Rev
		for i := range byte(machines) {
			require.NoError(t, s.CommitInOldFormats(t.Context(), putMachine(i)))
			n, _ := s.Node(machineID(i))
			revs = append(revs, n.Rev)
		}
		c.leave("c1")
		s = c.joinAs("c1", true, onLowDisk)
		c.eventually("the leader finds the inventories on disk", func() bool { return s.CountInline() == 2*machines })
		status := s.Versions.Status(s.Members.List(t.Context()))
		require.Equal(t, 2*machines, status.Inline)

		c.leave("c1")
		s = c.join("c1", true)
		c.eventually("the end is logged", func() bool { return strings.Contains(c.logs.String(), "have been moved out of their records") })
		require.EqualValues(t, 2*machines, s.Moved())
		for i := range byte(machines) {
			n, _ := s.Node(machineID(i))
			drive, err := s.Large(n.InstanceInfo["configdrive"].(node.Large))
			require.NoError(t, err)
			require.Equal(t, storetest.Noise(100+i, 40<<10), drive)
			hardware, _ := s.Get(inventoryKey(i))
			require.Equal(t, storetest.Noise(i, 40<<10), hardware.Value.(*inventory.Hardware).Inventory["dmi"])
			require.Equal(t, []node.Rev{revs[i], revs[i]}, []node.Rev{n.Rev, hardware.Rev})
		}
		changes, _ := s.ChangedSince([]persistence.Kind{persistence.KindNode}, revs[machines-1], s.Applied(), 10)
		require.Empty(t, changes)

		c.leave("c1")
		s = c.join("c1", true)
		require.NoError(t, s.FindInline(t.Context()))
		require.Zero(t, s.CountInline(), "a later leader moves nothing again")
	})
}

func TestTheFirstInventoryStartsTheSwitch(t *testing.T) {
	t.Parallel()
	inBubble(t, func(t *testing.T, c *crowd) {
		leader, follower := c.join("c1", true), c.join("c2", false)
		c.commit(follower, putInventory(1, 100))
		require.Zero(t, leader.CountInline(), "a small one needs no switch")
		c.commit(follower, putInventory(2, 40<<10))
		c.moved(leader, follower)
	})
}

func TestAnInventoryThatALaggingMemberWroteInTheOldFormIsFoundAfterARestart(t *testing.T) {
	t.Parallel()
	inBubble(t, func(t *testing.T, c *crowd) {
		s := c.join("c1", true)
		c.commit(s, putInventory(1, 40<<10))
		c.moved(s)
		c.leave("c1")
		c.join("c1", true)
		time.Sleep(time.Second) // its search finds nothing
		c.leave("c1")
		s = c.joinAs("c1", true, onLowDisk)
		require.NoError(t, s.CommitInOldFormats(t.Context(), putInventory(2, 40<<10)))
		c.leave("c1")
		s = c.join("c1", true)
		c.eventually("the inventory is moved", func() bool { return s.Moved() == 1 })
	})
}
