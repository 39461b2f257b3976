// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sched/fair"
	"ferrite/internal/sched/fair/fairtest"
)

// steppedCommitter is a committer without its goroutines, so that a test decides when each proposal is answered.
type steppedCommitter struct {
	t         *testing.T
	c         *committer
	proposals []*proposal
}

func (s *steppedCommitter) Add(work int, line fair.Line) {
	s.proposals = append(s.proposals, &proposal{line: line})
	require.NoError(s.t, s.c.add(s.proposals[work]))
}

func (s *steppedCommitter) Abandon(work int) { s.proposals[work].state.Store(withdrawn) }

func (s *steppedCommitter) Finish(work int) { s.c.finish(s.proposals[work], 0) }

func (s *steppedCommitter) Admitted() (work []int) {
	for group := s.c.nextGroup(); len(group) > 0; group = s.c.nextGroup() {
		for _, p := range s.c.markSent(group) {
			work = append(work, slices.Index(s.proposals, p))
		}
	}
	return work
}

func TestNoProposalStarves(t *testing.T) { // Q1
	for seed := range uint64(5) {
		c := &committer{pending: newPending()}
		fairtest.Play(t, seed, c.pending.Limit, &steppedCommitter{t: t, c: c})
	}
}

func TestOnlyUnhurriedProposalsWaitForOthers(t *testing.T) {
	for name, x := range map[string]struct {
		unhurried []bool
		waits     time.Duration
	}{
		"alone":            {[]bool{true}, gatherTime},
		"several":          {[]bool{true, true, true}, gatherTime},
		"before a request": {[]bool{true, false, true}, 0},
		"after a request":  {[]bool{false, true}, 0},
		"a whole group":    {slices.Repeat([]bool{true}, groupSize), 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := &committer{pending: newPending()}
			c.wake.L = &c.mu
			began := time.Now()
			for _, unhurried := range x.unhurried {
				require.NoError(t, c.add(&proposal{unhurried: unhurried}))
			}

			require.Len(t, c.take(), len(x.unhurried), name)
			require.Equal(t, x.waits, time.Since(began), name)
		})
	}
}
