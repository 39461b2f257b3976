// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"

	"github.com/hashicorp/raft"

	"ferrite/persistence/datadir"
)

// observeRoles turns raft's changes of leader and of state into the store's events. The filter does the work, so none is dropped or late.
func (s *Store) observeRoles() {
	s.raft.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		switch o.Data.(type) {
		case raft.LeaderObservation, raft.RaftState:
			s.roleChanged.Fire()
			s.activity.Fire()
		}
		return false
	}))
}

// AwaitRole waits until this member leads the log, or until it does not. It returns false if ctx ends first.
func (s *Store) AwaitRole(ctx context.Context, leader bool) bool {
	for ctx.Err() == nil {
		changed := s.roleChanged.Next()
		if s.leading() == leader {
			return true
		}
		select {
		case <-ctx.Done():
		case <-changed:
		}
	}
	return false
}

// tellLeaders logs each change of leader. A re-election is not logged.
func (s *Store) tellLeaders(ctx context.Context) {
	told := ""
	for {
		changed := s.roleChanged.Next()
		if _, id := s.raft.LeaderWithID(); id != "" && string(id) != told {
			told = string(id)
			s.log.Info("a conductor leads the log", "name", datadir.MemberName(id), "here", id == s.id, "term", s.LogFigures().Term)
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
		}
	}
}
