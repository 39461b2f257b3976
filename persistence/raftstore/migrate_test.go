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

	"ferrite/inventory"
	"ferrite/node"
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

func TestOldRecordsAreMovedWithoutAChange(t *testing.T) { // L1
	t.Parallel()
	inBubble(t, func(t *testing.T, c *crowd) {
		const machines = 12 // they need several entries
		s := c.joinAs("c1", true, keepOldFormats)
		var revs []node.Rev
		for i := range byte(machines) {
			revs = append(revs, c.commit(s, putMachine(i)))
		}
		c.leave("c1")
		s = c.joinAs("c1", true, keepOldFormats)
		c.eventually("the leader finds the inventories on disk", func() bool { return s.CountInline() == 2*machines })
		status := s.Versions.Status(s.Members.List(t.Context()))
		held := []raftstore.Holdup{{Name: "c1", Cause: raftstore.KeepsFormats}}
		require.Equal(t, raftstore.VersionStatus{Version: 1, Holdups: held, Inline: 2 * machines, InlineHoldups: held}, status)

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

func TestAnInventoryBeyondOneEntrySwitchesTheFormatsItself(t *testing.T) {
	t.Parallel()
	for name, write := range map[string]func(*testing.T, *raftstore.Store, persistence.Tx) error{
		"Commit": func(t *testing.T, s *raftstore.Store, tx persistence.Tx) error {
			_, err := s.Commit(t.Context(), tx)
			return err
		},
		"Submit": func(_ *testing.T, s *raftstore.Store, tx persistence.Tx) error {
			done := make(chan error)
			s.Submit(tx, func(_ node.Rev, err error) { done <- err })
			return <-done
		},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, c *crowd) {
				c.join("c1", true)
				tx := putInventory(1, 700<<10)
				err := write(t, c.joinAs("c2", false, keepOldFormats), tx)
				require.ErrorIs(t, err, persistence.ErrTooBig)
				require.ErrorContains(t, err, "c2 has keep_old_formats set")
				c.leave("c2")
				follower := c.join("c2", false)
				time.Sleep(time.Second) // the leader's last refusal expires
				require.NoError(t, write(t, follower, tx))
			})
		})
	}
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
		s = c.joinAs("c1", true, func(cfg *raftstore.Config) { cfg.MinFree = math.MaxUint64 / 4 }) // a low disk pauses the move
		require.NoError(t, s.CommitInOldFormats(t.Context(), putInventory(2, 40<<10)))
		c.leave("c1")
		s = c.join("c1", true)
		c.eventually("the inventory is moved", func() bool { return s.Moved() == 1 })
	})
}

func TestASubmitIsAnsweredWhileTheSwitchHangs(t *testing.T) {
	t.Parallel()
	inBubble(t, func(t *testing.T, c *crowd) {
		s := c.join("c1", true)
		release := s.HoldSwitch()
		done := make(chan error, 1)
		s.Submit(putInventory(1, 700<<10), func(_ node.Rev, err error) { done <- err })
		time.Sleep(time.Minute)
		answered := len(done) > 0
		release()
		require.True(t, answered)
		require.ErrorIs(t, <-done, persistence.ErrNoQuorum)
		c.switches(s)
	})
}
