// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/state"
)

// joinAs is join with another configuration.
func (c *crowd) joinAs(name string, bootstrap bool, change func(*raftstore.Config)) *raftstore.Store {
	c.t.Helper()
	cfg := c.config(name, bootstrap)
	change(&cfg)
	s, err := raftstore.Open(cfg)
	require.NoError(c.t, err)
	c.t.Cleanup(func() { _ = s.Close() })
	c.mu.Lock()
	defer c.mu.Unlock()
	c.of[name] = s
	return s
}

// heldUpBy waits until a member cannot raise the version for this reason.
func (c *crowd) heldUpBy(s *raftstore.Store, reason string) {
	c.t.Helper()
	c.eventually("the rise is held up: "+reason, func() bool {
		err := s.Versions.Raise(c.t.Context())
		require.Error(c.t, err)
		return errors.Is(err, persistence.ErrVersionTooLow) && strings.Contains(err.Error(), reason)
	})
	require.Less(c.t, s.ClusterVersion(), clusterversion.Newest)
}

// rises waits until a member can raise the version.
func (c *crowd) rises(s *raftstore.Store) {
	c.t.Helper()
	c.eventually("the version rises", func() bool { return s.Versions.Raise(c.t.Context()) == nil })
	require.Equal(c.t, clusterversion.Newest, s.ClusterVersion())
}

func inBubble(t *testing.T, test func(*testing.T, *crowd)) {
	bubble.Test(t, func(t *testing.T) { test(t, newMemoryCrowd(t)) })
}

func keepOldFormats(cfg *raftstore.Config) { cfg.KeepOldFormats = true }

func TestTheVersionRisesOnlyWhenEveryMemberKnowsIt(t *testing.T) { // L1
	t.Parallel()
	inBubble(t, func(_ *testing.T, c *crowd) {
		leader, follower, _ := c.three()
		c.joinAs("c4", false, raftstore.KnowOnly(clusterversion.Floor)) // it has no vote
		c.heldUpBy(leader, "c4 runs an older version")
		c.heldUpBy(follower, "c4 runs an older version")
		c.leave("c4")
		c.heldUpBy(follower, "c4 does not answer")
		c.joinAs("c4", false, keepOldFormats)
		c.heldUpBy(follower, "c4 has keep_old_formats set")
		c.leave("c4")
		c.join("c4", false)
		c.rises(follower)
	})
}

func TestAnOlderLeaderIsNotAskedForTheRise(t *testing.T) {
	t.Parallel()
	inBubble(t, func(t *testing.T, c *crowd) {
		c.joinAs("c1", true, raftstore.KnowOnly(clusterversion.Floor))
		follower := c.joinAs("c2", false, keepOldFormats)
		err := follower.Versions.Raise(t.Context())
		require.ErrorIs(t, err, persistence.ErrVersionTooLow)
		require.ErrorContains(t, err, "c1 runs an older version")
		require.ErrorContains(t, err, "c2 has keep_old_formats set")
	})
}

func TestConductorsThatAreNotAdmittedYetHoldUpTheRise(t *testing.T) {
	t.Parallel()
	inBubble(t, func(t *testing.T, c *crowd) {
		s := c.joinAs("c1", true, func(cfg *raftstore.Config) { cfg.Net.Founders = []string{"c1", "founder"} })
		c.mu.Lock()
		c.live["newcomer"] = true
		c.mu.Unlock()
		c.heldUpBy(s, "founder does not answer (start it, or evict it), newcomer does not answer")
		c.mu.Lock()
		delete(c.live, "newcomer")
		c.mu.Unlock()
		require.NoError(t, s.Members.Evict(t.Context(), "founder"))
		c.rises(s)
	})
}

func TestAnOlderConductorIsRefusedAfterTheRise(t *testing.T) { // L1
	t.Parallel()
	inBubble(t, func(t *testing.T, c *crowd) {
		s := c.join("c1", true)
		c.rises(s)
		cfg := c.config("c2", false)
		raftstore.KnowOnly(clusterversion.Floor)(&cfg)
		require.ErrorContains(t, <-opened(cfg), "c1 has cluster version 9, and c2 knows only version 8: upgrade the older one")
		require.Len(t, s.Members.List(t.Context()), 1)
	})
}

// The test writes the version itself, as a leader does whose check the member passed just before it was downgraded.
func TestAMemberThatWasDowngradedDuringTheRiseIsCutOffAndCatchesUpLater(t *testing.T) { // L1
	t.Parallel()
	inBubble(t, func(t *testing.T, c *crowd) {
		leader, _ := c.join("c1", true), c.join("c2", false)
		older := c.joinAs("c3", false, raftstore.KnowOnly(clusterversion.Floor))
		c.voters("c1", "c2", "c3")
		c.commit(leader, state.SetVersion(persistence.Record{}, clusterversion.Newest))
		time.Sleep(time.Second)
		rev := c.commit(leader, putSetting("later", "x", 0))
		time.Sleep(5 * time.Second)
		require.Less(t, older.Applied(), rev)
		require.Contains(t, older.Members.Refusal("c1"), "upgrade the older one")
		c.leave("c3")
		require.GreaterOrEqual(t, c.join("c3", false).Applied(), rev)
	})
}

func TestAStandaloneStoreKeepsTheOldFormatsOnRequest(t *testing.T) {
	t.Parallel()
	cfg := raftstore.Config{Dir: t.TempDir(), Name: "c1", Key: testKey}
	keepOldFormats(&cfg)
	s, err := raftstore.Open(cfg)
	require.NoError(t, err)
	defer s.Close()
	require.NoError(t, s.Versions.ReachFloor(t.Context()))
	require.ErrorIs(t, s.Versions.Raise(t.Context()), persistence.ErrVersionTooLow)
	require.Equal(t, clusterversion.Floor, s.ClusterVersion())
}

// register writes a conductor's record, as it does at the end of its start.
func (c *crowd) register(s *raftstore.Store, name string, consent raftstore.Consent) {
	c.t.Helper()
	key := persistence.Key{Kind: persistence.KindConductor, ID: name}
	value, err := json.Marshal(consent)
	require.NoError(c.t, err)
	cur, _ := s.Get(key)
	tx := persistence.Tx{If: []persistence.Cond{{Key: key, Rev: cur.Rev}}, Put: []persistence.Put{{Key: key, Value: value}}}
	if stored, listed := cur.Value.([]byte); listed {
		var before raftstore.Consent
		require.NoError(c.t, json.Unmarshal(stored, &before))
		tx.Del = consent.Registration(before)
	}
	c.commit(s, tx)
}

func TestAMemberThatIsDownCountsAsItRanLast(t *testing.T) { // L1
	t.Parallel()
	inBubble(t, func(t *testing.T, c *crowd) {
		leader, follower, _ := c.three()
		silent := func(why string) {
			t.Log(why)
			c.heldUpBy(follower, "c3 does not answer")
		}
		c.leave("c3")
		c.register(leader, "c3", raftstore.Consent{})
		silent("an older version has written the record")
		c.register(leader, "c3", raftstore.ConsentOf(state.Bounds{KeepOldFormats: true}))
		silent("it kept the old formats")

		c.register(leader, "c3", raftstore.ConsentOf(state.Bounds{}))
		c.joinAs("c3", false, raftstore.KnowOnly(clusterversion.Floor))
		c.heldUpBy(follower, "c3 runs an older version")
		c.leave("c3")
		silent("an older version has ended before it wrote the record")

		c.join("c3", false)
		c.leave("c3")
		require.Empty(t, leader.Versions.Status(leader.Members.List(t.Context())).Holdups)
		c.rises(follower)
		require.Equal(t, clusterversion.Newest, c.join("c3", false).ClusterVersion())
	})
}

func TestNothingHoldsUpTheRiseToTheFloor(t *testing.T) { // L1
	t.Parallel()
	inBubble(t, func(t *testing.T, c *crowd) {
		leader := c.joinAs("c1", true, func(cfg *raftstore.Config) {
			raftstore.KnowOnly(clusterversion.Floor)(cfg)
			keepOldFormats(cfg)
		})
		c.join("c2", false)
		c.join("c3", false)
		c.voters("c1", "c2", "c3")
		c.commit(leader, state.SwitchFormats())
		c.commit(leader, putSetting(state.CountdownKey.ID, time.Now().Format(time.RFC3339), 0))
		c.leave("c2")
		s := c.joinAs("c2", false, onLowDisk)
		c.leave("c3") // it has never consented

		require.NoError(t, s.Versions.ReachFloor(t.Context()))
		require.Equal(t, clusterversion.Floor, leader.ClusterVersion())
		_, counting := s.Get(state.CountdownKey)
		require.False(t, counting, "the countdown to the floor must not end the way back to the previous release")
	})
}

func TestTheFloorDoesNotLowerTheVersion(t *testing.T) { // L1
	t.Parallel()
	inBubble(t, func(t *testing.T, c *crowd) {
		leader, follower, _ := c.three()
		c.rises(leader)
		require.NoError(t, follower.Versions.ReachFloor(t.Context())) // it may not have applied the rise yet
		require.Equal(t, clusterversion.Newest, follower.ClusterVersion())
		require.Equal(t, clusterversion.Newest, leader.ClusterVersion())
	})
}
