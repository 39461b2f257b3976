// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/persistence/raftstore"
)

const usualPatience = 500 * time.Millisecond

func withUsualPatience(cfg *raftstore.Config) { cfg.Net.Patience = usualPatience }

// awaitLeader waits until one of these members leads, and the others follow it. It then makes the disks quick.
func awaitLeader(t *testing.T, all []onDisk, within time.Duration) {
	t.Helper()
	began := time.Now()
	testwait.Within(t, within, "a leader that all follow", func() bool {
		leads := slices.ContainsFunc(all, func(s onDisk) bool { _, _, leads := s.Role(); return leads })
		return leads && !slices.ContainsFunc(all, func(s onDisk) bool { return leaderOf(s) != leaderOf(all[0]) })
	})
	t.Logf("elected after %s in term %d", time.Since(began).Round(100*time.Millisecond), all[0].LogFigures().Term)

	for _, s := range all {
		s.disk.Slow(0)
	}
	testwait.Until(t, "a commit", func() bool { return try(t, all[0]) == nil })
}

func TestAClusterThatStartsOnSlowDisksElectsALeader(t *testing.T) {
	slow.Test(t, "it starts many stores")
	for _, members := range []int{2, 3, 5} {
		for _, latency := range []time.Duration{100 * time.Millisecond, time.Second} {
			t.Run(fmt.Sprint(members, " at ", latency), func(t *testing.T) {
				bubble.Test(t, func(t *testing.T) {
					c, all := onDisks(t, members, withUsualPatience)
					for _, s := range all {
						s.Crash()
						require.NoError(t, s.Close())
					}

					var starting sync.WaitGroup
					for i := range all {
						cfg := c.config(fmt.Sprint("c", i+1), false)
						withUsualPatience(&cfg)
						disk := raftstore.NewFakeDisk(t.Context(), &cfg)
						disk.Slow(latency)
						starting.Go(func() {
							s, err := raftstore.Begin(cfg)
							if err != nil {
								t.Error(err)
								return
							}
							all[i] = onDisk{s, disk}
							t.Cleanup(func() { _ = s.Close() })
						})
					}
					starting.Wait()
					awaitLeader(t, all, 15*time.Minute)
				})
			})
		}
	}
}

func TestDisksThatTurnSlowInAnIdleLogElectALeader(t *testing.T) {
	slow.Test(t, "it starts many stores")
	for name, row := range map[string]struct{ second, third, idle time.Duration }{
		"a while ago":     {time.Second, time.Second, 15 * time.Second},
		"just now":        {time.Second, time.Second, 0},
		"a little":        {100 * time.Millisecond, 100 * time.Millisecond, 0},
		"only at a voter": {0, time.Second, 15 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				_, all := onDisks(t, 3, withUsualPatience)
				all[1].disk.Slow(row.second)
				all[2].disk.Slow(row.third)
				time.Sleep(row.idle)

				all[0].Crash()
				awaitLeader(t, all[1:], 15*time.Minute)
				time.Sleep(5 * time.Second)
				for _, s := range all[1:] {
					assert.Equal(t, usualPatience, s.ElectionTimeout(), "quick disks get quick elections again")
				}
			})
		})
	}
}
