// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/persistence/raftstore"
)

// R1
func TestATestimonyCountsOnlyInAMajorityOfTheLeadersTerm(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newMemoryCrowd(t)
		leader, voter, other := c.three()
		spare := c.join("c4", false)
		assert.True(t, leader.Believes(voter, 0))
		assert.False(t, leader.Believes(voter, 1), "it may have elected another leader")
		assert.False(t, leader.Believes(voter, -1))
		assert.False(t, leader.Believes(leader, 0))
		assert.False(t, leader.Believes(spare, 0), "it has no vote")
		assert.False(t, other.Believes(voter, 0), "it does not lead")

		c.join("c5", false)
		c.voters("c1", "c2", "c3", "c4", "c5")
		assert.False(t, leader.Believes(voter, 0), "two of five are no majority")
	})
}

func TestReadsOutliveTheirWitnessButNotTheMajority(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newMemoryCrowd(t)
		leader, _, _ := c.three()
		loseWitnessAndRead := func() error {
			c.eventually("the leader has a witness", func() bool { return leader.Witness() != "" })
			c.leave(leader.Witness())
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			defer cancel()
			_, err := leader.ReadIndex(ctx)
			return err
		}
		require.NoError(t, loseWitnessAndRead())
		require.Error(t, loseWitnessAndRead())
	})
}

// R1: raft itself counts the heartbeats of members without a vote, while the two voters could elect another leader.
func TestAMemberWithoutAVoteConfirmsNoRead(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newMemoryCrowd(t)
		leader, _, _ := c.three()
		spare := c.join("c4", false)
		_, err := spare.ReadIndex(t.Context())
		require.NoError(t, err)

		c.leave("c2")
		c.leave("c3")
		var reads sync.WaitGroup
		for name, s := range map[string]*raftstore.Store{"the leader": leader, "the member without a vote": spare} {
			reads.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
				defer cancel()
				_, err := s.ReadIndex(ctx)
				assert.Error(t, err, "a read at %s", name)
			})
		}
		reads.Wait()
	})
}
