// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/raftstore"
)

// onDisk is a member with a disk that the test controls.
type onDisk struct {
	*raftstore.Store
	disk *raftstore.FakeDisk
}

// onDisks starts members c1, c2 and so on, of which c1 leads. change may adjust their settings.
func onDisks(t *testing.T, n int, change func(*raftstore.Config)) (c *crowd, all []onDisk) {
	t.Helper()
	c = newMemoryCrowd(t)
	for i := range n {
		cfg := c.config(fmt.Sprint("c", i+1), i == 0)
		if change != nil {
			change(&cfg)
		}
		disk := raftstore.NewFakeDisk(t.Context(), &cfg)
		s, err := raftstore.Open(cfg)
		require.NoError(t, err)
		t.Cleanup(func() { _ = s.Close() })
		all = append(all, onDisk{s, disk})
	}
	time.Sleep(5 * time.Second) // for the votes
	return c, all
}

// try commits a new setting, and waits for two seconds at most.
func try(t *testing.T, s persistence.Store) error {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	_, err := s.Commit(ctx, putSetting(time.Now().String(), "1", 0))
	return err
}

func leaderOf(s persistence.Store) string {
	name, _, _ := s.Role()
	return name
}

func TestTheOthersGoOnWithoutALeaderWhoseDiskHangs(t *testing.T) { // S7
	slow.Costly(t)
	for name, part := range map[string]raftstore.Part{"log": raftstore.LogPart, "state": raftstore.StatePart, "whole disk": raftstore.WholeDisk} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				c, all := onDisks(t, 3, nil)
				hung, other := all[0], all[1]
				hung.disk.Hang(part)
				began := time.Now()
				for try(t, other) != nil || leaderOf(other) == "c1" {
					require.Less(t, time.Since(began), 15*time.Second, c.logs)
					time.Sleep(200 * time.Millisecond)
				}
				require.Less(t, time.Since(began), 15*time.Second)

				assert.Equal(t, persistence.DiskHung, hung.Stats().Trouble.Kind)
				assert.Equal(t, part != raftstore.WholeDisk, hung.DiskAnswers())
				assert.False(t, hung.LogFigures().Leads)
				assert.Empty(t, leaderOf(hung))
				assert.Greater(t, time.Since(hung.LeaderContact()), 5*time.Second, "its nodes may be claimed")
				require.ErrorIs(t, try(t, hung), persistence.ErrNoQuorum)
				for _, s := range all {
					status := s.Members.List(t.Context())[0].Status
					require.NotNil(t, status)
					assert.Equal(t, persistence.DiskHung, status.Trouble.Kind)
				}

				time.Sleep(30 * time.Second)
				rev := c.commit(other.Store, putSetting("missed", "1", 0))
				hung.disk.Hang(raftstore.NoPart)
				c.eventually("it is back", func() bool { return time.Since(hung.LeaderContact()) < time.Second })
				assert.GreaterOrEqual(t, hung.Applied(), rev, "it is back only when it has caught up")
				assert.Zero(t, hung.Trouble())
				assert.Zero(t, hung.Unproven())
				require.NoError(t, try(t, hung))
				assert.Equal(t, 1, strings.Count(c.logs.String(), "the disk hangs"))
				assert.Equal(t, 1, strings.Count(c.logs.String(), "the disk answers again"))
			})
		})
	}
}

func TestCallsThatWaitForAHungLeaderEndWhenItNoticesTheHang(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, all := onDisks(t, 3, nil)
		hung, other := all[0], all[1]
		hung.disk.Hang(raftstore.LogPart)
		answered := make(chan error, 1)
		other.Submit(putSetting("a", "1", 0), func(_ node.Rev, err error) { answered <- err })
		require.True(t, hung.AwaitHang(t.Context()))
		time.Sleep(100 * time.Millisecond)
		assert.True(t, raftstore.IsRefusedARead(t.Context(), t, other.Store, hung.Store), "the round of a read has been waiting for seconds")
		time.Sleep(2100 * time.Millisecond) // the search for the outcome
		require.Len(t, answered, 1)
		require.ErrorIs(t, <-answered, persistence.ErrUnknown)

		hung.disk.Hang(raftstore.NoPart)
		time.Sleep(time.Second) // that round ends now; raft's shutdown would leave it waiting for ever
	})
}

func TestSlowDisksCauseNoElection(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c, all := onDisks(t, 3, nil)
		term, applied := all[0].LogFigures().Term, all[0].Applied()
		for _, s := range all {
			s.disk.Slow(2 * time.Second)
		}
		for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(time.Second) {
			_ = try(t, all[0])
		}
		assert.Greater(t, all[0].Applied(), applied+3)
		for _, s := range all {
			assert.Equal(t, term, s.LogFigures().Term)
			s.disk.Slow(0)
		}
		assert.NotContains(t, c.logs.String(), "the disk hangs")
	})
}

func TestAVoterWhoseDiskHangsLosesItsVoteToASoundMember(t *testing.T) {
	slow.Costly(t)
	bubble.Test(t, func(t *testing.T) {
		c, all := onDisks(t, 4, nil)
		require.Equal(t, []string{"c1", "c2", "c3"}, slices.Sorted(slices.Values(all[0].Members.Voters())))
		all[1].disk.Hang(raftstore.WholeDisk)
		all[3].disk.Hang(raftstore.WholeDisk)
		time.Sleep(20 * time.Second) // in an idle log, so neither is behind
		assert.NotContains(t, all[0].Members.Voters(), "c4", "its disk hangs too")

		all[3].disk.Hang(raftstore.NoPart)
		time.Sleep(20 * time.Second)
		assert.ElementsMatch(t, []string{"c1", "c3", "c4"}, all[0].Members.Voters(), c.logs)
		assert.Equal(t, 4, all[0].LogFigures().Members)
		assert.NotContains(t, c.logs.String()[strings.Index(c.logs.String(), "the disk hangs"):], "joins the log", "it has stayed a member")
	})
}

func TestLeadershipDoesNotGoToAMemberWhoseDiskHangs(t *testing.T) {
	slow.Costly(t)
	for hung, heir := range map[int]string{1: "c3", 2: "c2"} {
		bubble.Test(t, func(t *testing.T) {
			_, all := onDisks(t, 3, nil)
			all[hung].disk.Hang(raftstore.WholeDisk)
			time.Sleep(14 * time.Second)
			require.NoError(t, all[0].Members.Yield())
			time.Sleep(100 * time.Millisecond)
			assert.Equal(t, heir, leaderOf(all[0]))
		})
	}
}

func TestLeadershipDoesNotGoToADrainedMember(t *testing.T) {
	slow.Costly(t)
	for drained, heir := range map[string]string{"c2": "c3", "c3": "c2"} {
		bubble.Test(t, func(t *testing.T) {
			_, all := onDisks(t, 3, func(cfg *raftstore.Config) {
				cfg.Net.Drained = func(name string) bool { return name == drained }
			})
			require.NoError(t, all[0].Members.Yield())
			time.Sleep(100 * time.Millisecond)
			assert.Equal(t, heir, leaderOf(all[0]))
		})
	}
}

func TestAPairStopsAndResumesWithTheDiskOfItsOnlyVoter(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c, all := onDisks(t, 2, nil)
		all[0].disk.Hang(raftstore.WholeDisk)
		time.Sleep(14 * time.Second)
		assert.Greater(t, time.Since(all[1].LeaderContact()), 2*time.Second, "the other one is not ready")
		require.ErrorIs(t, try(t, all[1]), persistence.ErrNoQuorum)

		all[0].disk.Hang(raftstore.NoPart)
		c.commit(all[1].Store, putSetting("a", "1", 0))
		c.eventually("the voter is back", func() bool { return time.Since(all[0].LeaderContact()) < time.Second })
	})
}

func TestTheOnlyVoterKeepsItsVoteIfTheOtherDiskHangs(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, all := onDisks(t, 2, nil)
		all[1].disk.Hang(raftstore.WholeDisk)
		time.Sleep(14 * time.Second)
		require.Error(t, all[0].Members.HandOver(t.Context()))
		assert.Equal(t, []string{"c1"}, all[0].Members.Voters())
		require.NoError(t, try(t, all[0]))
	})
}

func TestALoneStoreWhoseDiskHangsRefusesWritesAndServesReads(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c, all := onDisks(t, 1, func(cfg *raftstore.Config) { cfg.Net = nil })
		s := all[0]
		s.disk.Hang(raftstore.WholeDisk)
		time.Sleep(10 * time.Second)
		assert.Equal(t, persistence.DiskHung, s.Trouble().Kind)
		assert.Contains(t, c.logs.String(), "the disk hangs")
		require.ErrorIs(t, try(t, s), persistence.ErrNoQuorum)
		_, err := s.ReadIndex(t.Context())
		require.NoError(t, err)

		s.disk.Hang(raftstore.NoPart)
		time.Sleep(2 * time.Second)
		require.NoError(t, try(t, s))
	})
}

// The members that hang have a timeout that does not run out, like a version without the watch.
func TestHeartbeatsAreNoProofThatTheLogCanCommit(t *testing.T) {
	slow.Costly(t)
	for sound, hung := range map[int][]int{0: {1, 2}, 1: {0}} {
		bubble.Test(t, func(t *testing.T) {
			c, all := onDisks(t, 3, func(cfg *raftstore.Config) {
				if cfg.Name != fmt.Sprint("c", sound+1) {
					cfg.DiskTimeout = time.Hour
				}
			})
			s, applied := all[sound], all[sound].Applied()
			time.Sleep(20 * time.Second)
			require.Zero(t, s.Unproven())
			require.Equal(t, applied, s.Applied(), "the proof of an idle log takes no entry")

			for _, i := range hung {
				all[i].disk.Hang(raftstore.LogPart)
			}
			require.Error(t, try(t, s))
			time.Sleep(10 * time.Second)
			require.Less(t, time.Since(s.LeaderContact()), time.Second)
			assert.NotZero(t, s.Unproven())

			for _, i := range hung {
				all[i].disk.Hang(raftstore.NoPart)
			}
			c.eventually("there is proof again", func() bool { return s.Unproven() == 0 })
		})
	}
}
