// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// Heartbeats do not prove that the log can commit: they pass no disk, no state machine and not even raft's main loop. So each member looks
// for proof of its own. In a busy log every applied entry is one. In an idle log it is a read index that covers all entries that the
// member has, while each member's watch vouches for its disk (stall.go). Neither writes to the log.

const (
	proofEvery = 2 * time.Second
	proofRetry = 100 * time.Millisecond
)

// prove looks for proof until ctx ends.
func (s *Store) prove(ctx context.Context) {
	applied := s.Applied()
	for pause := proofRetry; ctxtime.Sleep(ctx, ctxtime.ToBeat(pause)); {
		before, absent := applied, s.stalls.absent.Load()
		applied, pause = s.Applied(), proofEvery
		advanced := applied > before && absent == nil // after a hang, the first entries may be old ones
		if !advanced && !s.confirm(ctx) {
			pause = proofRetry
			continue
		}
		s.proven.Store(new(time.Now()))
		if !s.hung() {
			s.stalls.absent.CompareAndSwap(absent, nil)
		}
	}
}

// confirm reports whether the leader has committed all entries that this member had, and this member has applied them.
func (s *Store) confirm(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, proofEvery)
	defer cancel()
	last := s.raft.LastIndex()
	rev, err := s.raftsIndex(ctx)
	if err != nil || s.Stopped() != nil || s.WaitApplied(ctx, rev) != nil {
		return false
	}
	return rev >= node.Rev(min(last, s.raft.LastIndex())) // a new leader may have replaced some
}

// Unproven returns for how long this member has seen no proof that a replicated log can commit; 0 = the last proof is recent. A commit may
// take as long as a write of a disk that does not count as hung.
func (s *Store) Unproven() time.Duration {
	if at := s.proven.Load(); at != nil && time.Since(*at) > s.stalls.timeout+2*proofEvery {
		return time.Since(*at)
	}
	return 0
}
