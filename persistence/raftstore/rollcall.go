// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// Raft's VerifyLeader is not enough for R1. It counts members without a vote. It also counts the answer to a message that was sent before
// it was called, and after a pause of this process such an answer can be of any age. A roll call counts only voters, and only their answers
// to messages that were sent after it had begun. These are raft's usual answers, so the other members may run any version.

var errUnconfirmed = errors.New("no majority of the voters has confirmed this leader")

// verifyLeader returns nil once a majority of the voters has accepted this member as the leader of a term, after the call had begun.
func (s *Store) verifyLeader(term uint64) error {
	call := s.rollCalls.begin(term, s.id)
	defer s.rollCalls.end(call)
	if err := s.raft.VerifyLeader().Error(); err != nil { // This makes raft send a new heartbeat to each member.
		return err
	}
	deadline := time.NewTimer(leaderWait)
	defer deadline.Stop()
	for changed := s.roleChanged.Next(); s.leading(); changed = s.roleChanged.Next() {
		if call.hasMajority(s.voters()) {
			return nil
		}
		select {
		case <-call.answered:
		case <-changed:
		case <-deadline.C:
			return errUnconfirmed
		case <-s.life.Done():
			return raft.ErrRaftShutdown
		}
	}
	return raft.ErrNotLeader
}

// rollCall collects the members that accept a leader in its term.
type rollCall struct {
	term     uint64
	answered chan struct{} // capacity 1: present has grown

	mu      sync.Mutex // guards present
	present map[raft.ServerID]bool
}

func (c *rollCall) hasMajority(voters []raft.ServerID) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := 0
	for _, id := range voters {
		if c.present[id] {
			n++
		}
	}
	return n > len(voters)/2
}

// accepted notes that a member has accepted a message of that term.
func (c *rollCall) accepted(id raft.ServerID, term uint64) {
	if term != c.term {
		return
	}
	c.mu.Lock()
	c.present[id] = true
	c.mu.Unlock()
	select {
	case c.answered <- struct{}{}:
	default:
	}
}

// rollCalls are the calls that are under way.
type rollCalls struct {
	mu   sync.Mutex // guards open
	open []*rollCall
}

func (r *rollCalls) begin(term uint64, leader raft.ServerID) *rollCall {
	c := &rollCall{term: term, answered: make(chan struct{}, 1), present: map[raft.ServerID]bool{leader: true}}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.open = append(r.open, c)
	return c
}

func (r *rollCalls) end(c *rollCall) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.open = slices.DeleteFunc(r.open, func(other *rollCall) bool { return other == c })
}

// underWay returns the calls for which the answer to a message counts, if that message is sent now.
func (r *rollCalls) underWay() []*rollCall {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.open)
}
