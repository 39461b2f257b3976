// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"time"

	"ferrite/internal/sched/fair"
)

// Backlog describes the changes that wait at one member for their turn in the log. A leader's includes what followers have forwarded.
type Backlog struct {
	Waiting [fair.Classes]int
	Oldest  time.Duration // how long one of them has waited; 0 = none waits
	Commit  time.Duration // how long the last change took once its turn had come; at a follower, with its wait at the leader
}

// Backlog may be called once the store is open.
func (s *Store) Backlog() Backlog {
	c := s.committer
	c.mu.Lock()
	defer c.mu.Unlock()
	b := Backlog{Waiting: c.pending.Waiting(), Commit: c.took}
	for p := range c.pending.Heads() {
		b.Oldest = max(b.Oldest, time.Since(p.born))
	}
	return b
}
