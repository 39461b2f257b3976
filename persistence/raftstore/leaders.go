// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"

	"github.com/hashicorp/raft"

	"ferrite/persistence/datadir"
)

// tellLeaders logs each change of leader. A re-election is not logged.
func (s *Store) tellLeaders(ctx context.Context) {
	seen := make(chan raft.Observation, 16) // dropping one is harmless: each queued one rereads the state
	o := raft.NewObserver(seen, false, func(o *raft.Observation) bool { _, ok := o.Data.(raft.LeaderObservation); return ok })
	s.raft.RegisterObserver(o)
	defer s.raft.DeregisterObserver(o)
	told := ""
	for {
		if _, id := s.raft.LeaderWithID(); id != "" && string(id) != told {
			told = string(id)
			s.log.Info("a conductor leads the log", "name", datadir.MemberName(id), "here", id == s.id, "term", s.LogFigures().Term)
		}
		select {
		case <-ctx.Done():
			return
		case <-seen:
		}
	}
}
