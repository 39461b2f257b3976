// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sched/fair"
	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/persistence/raftstore"
)

// flood submits many transactions in one line. Each must be committed, and after the one before.
func flood(t *testing.T, s onDisk, line fair.Line, count int, committed *sync.WaitGroup) {
	var last node.Rev
	prefix := fmt.Sprintf("%p/", s.Store)
	committed.Add(count)
	for i := range count {
		tx := putSetting(fmt.Sprint(prefix, i), "1", 0)
		tx.Line = line
		s.Submit(tx, func(rev node.Rev, err error) {
			defer committed.Done()
			if assert.NoError(t, err) {
				assert.Greater(t, rev, last)
			}
			last = rev
		})
	}
}

func TestARequestPassesTheBacklogOfAllMembers(t *testing.T) { // Q1
	slow.Costly(t)
	bubble.Test(t, func(t *testing.T) {
		const each, group = 1000, 256 // a follower forwards 768 at most
		_, all := onDisks(t, 3, nil)
		leader, follower := all[0], all[1]
		before := leader.Applied()
		leader.disk.Hang(raftstore.LogPart)
		var committed sync.WaitGroup
		flood(t, leader, fair.Line{Caller: 1}, each, &committed)
		flood(t, follower, fair.Line{Caller: 1}, each, &committed)
		flood(t, all[2], fair.Line{Class: fair.Automatic}, each, &committed)
		time.Sleep(time.Second)
		backlog := follower.Backlog()
		assert.Equal(t, [fair.Classes]int{fair.Request: each - 3*group}, backlog.Waiting)
		assert.Equal(t, time.Second, backlog.Oldest)
		assert.Greater(t, leader.Backlog().Waiting[fair.Automatic], group)

		urgent := putSetting("urgent", "1", 0)
		urgent.Line.Caller = 2
		time.AfterFunc(100*time.Millisecond, func() { leader.disk.Hang(raftstore.NoPart) })
		rev, err := follower.Commit(t.Context(), urgent)
		require.NoError(t, err)
		assert.Less(t, int(rev-before), group+10, "only what the leader had begun is ahead of it")

		committed.Wait()
		for _, s := range all {
			assert.Zero(t, s.Backlog().Oldest)
		}
	})
}

func TestMembersOnSlowDisksElectALeader(t *testing.T) {
	slow.Costly(t)
	bubble.Test(t, func(t *testing.T) {
		c, all := onDisks(t, 3, nil)
		for _, s := range all {
			s.disk.Slow(time.Second)
			defer s.disk.Slow(0)
		}
		for i := range 5 {
			_, err := all[0].Commit(t.Context(), putSetting(fmt.Sprint("slow", i), "1", 0))
			require.NoError(t, err)
		}
		time.Sleep(20 * time.Second)
		all[0].disk.Slow(0)
		all[0].disk.Hang(raftstore.WholeDisk)
		began := time.Now()
		for leader := "c1"; leader == "c1" || leader == ""; leader = leaderOf(all[1]) {
			require.Less(t, time.Since(began), 10*time.Minute, c.logs) // a split vote takes a minute
			time.Sleep(time.Second)
		}
	})
}
