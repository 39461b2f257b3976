// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/persistence"
	"ferrite/persistence/raftstore"
)

func TestAFullMemberTakesNoEntriesAndCatchesUpLater(t *testing.T) {
	slow.Test(t, "waits for three members to vote")
	t.Parallel()
	c := newCrowd(t)
	leader := c.join("c1", true)
	c.join("c2", false)
	var free atomic.Uint64
	free.Store(1 << 40)
	cfg := c.config("c3", false)
	raftstore.SetFree(&cfg, &free)
	full, err := raftstore.Open(cfg)
	require.NoError(t, err)
	defer full.Close()
	c.voters("c1", "c2", "c3")

	free.Store(1 << 20)
	c.eventually("it says that it is full", func() bool { return strings.Contains(c.logs.String(), "takes no entries") })
	assert.Contains(t, full.Members.WaitsFor(), "room on the disk")
	rev := c.commit(leader, putSetting("a", "1", 0))
	c.eventually("it is cut off", func() bool { name, _, _ := full.Role(); return name == "" })
	assert.Less(t, full.Applied(), rev)
	require.ErrorIs(t, full.SetCursor(t.Context(), "nats", 1, 0), persistence.ErrDiskLow)

	free.Store(1 << 40)
	c.eventually("it catches up", func() bool { return full.Applied() >= rev })
	c.commit(full, putSetting("a", "2", rev))
}

func TestDisksFillFromTheLeaderOnAndNoWriteIsLost(t *testing.T) {
	slow.Test(t, "waits for several elections")
	t.Parallel()
	c := newCrowd(t)
	var free [3]atomic.Uint64
	var all []*raftstore.Store
	for i, name := range []string{"c1", "c2", "c3"} {
		cfg := c.config(name, i == 0)
		cfg.MinFree = 256 << 20
		cfg.Net.LowDisks = func() (low []string) {
			for i := range free {
				if free[i].Load() < cfg.MinFree {
					low = append(low, fmt.Sprint("c", i+1))
				}
			}
			return low
		}
		free[i].Store(1 << 40)
		raftstore.SetFree(&cfg, &free[i])
		s, err := raftstore.Open(cfg)
		require.NoError(t, err)
		defer s.Close()
		all = append(all, s)
	}
	setAll := func(bytes uint64, low bool) {
		for i, s := range all {
			free[i].Store(bytes)
			c.eventually("it has checked its disk", func() bool { st := s.Stats(); return st.DiskFree == bytes && st.DiskLow == low })
		}
	}
	reads := func(s *raftstore.Store) {
		c.eventually("a leader answers", func() bool { _, err := s.ReadIndex(t.Context()); return err == nil })
	}
	c.eventually("three vote", func() bool { return len(all[2].Members.Voters()) == 3 })
	rev := c.commit(all[0], putSetting("a", "1", 0))

	free[0].Store(1 << 20)
	c.eventually("another one leads", func() bool { name, _, _ := all[1].Role(); return name != "" && name != "c1" })
	rev = c.commit(all[1], putSetting("a", "2", rev))
	require.Empty(t, all[1].Members.FullDisks(), "the others are a majority")

	setAll(200<<20, true) // below the watermark, above the floor
	for _, s := range all {
		reads(s)
		_, err := s.Commit(t.Context(), putSetting("b", "1", 0))
		require.ErrorIs(t, err, persistence.ErrDiskLow)
		urgent := putSetting("a", "urgent", rev)
		urgent.OnLowDisk = true
		rev = c.commit(s, urgent)
	}

	setAll(1<<20, true)
	c.eventually("nobody leads", func() bool { name, _, _ := all[0].Role(); return name == "" })
	require.Equal(t, []string{"c1", "c2", "c3"}, all[0].Members.FullDisks())
	setAll(1<<40, false)
	reads(all[0])
	c.commit(all[0], putSetting("a", "3", rev))
}
