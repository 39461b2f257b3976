// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"encoding/binary"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/node"
	"ferrite/persistence/state"
)

// A leader proves that it leads by a majority of voters that were still in its term after the read had arrived: no later leader can have
// been elected without one of them (R1). Of up to three voters, it needs only one besides itself. So a follower sends its term with its
// request for a read index, and for its own reads the leader asks a single voter, its witness. Raft's heartbeats to all members remain
// for larger logs and for a witness that is slow (rollcall.go, ADR 65).

const (
	witnessWait  = 50 * time.Millisecond // for its answer
	witnessRetry = 2 * time.Second       // between two attempts to find one
)

// testimony says which member this is, and its present term. A member that is apart gives none, as it answers no heartbeat.
func (s *Store) testimony() []byte {
	if s.apart() {
		return nil
	}
	return state.AppendString(binary.AppendUvarint(nil, s.raft.CurrentTerm()), string(s.id))
}

// voters lists the voters of the newest configuration, committed or not.
func (s *Store) voters() (ids []raft.ServerID) {
	for _, m := range s.raft.GetConfiguration().Configuration().Servers {
		if m.Suffrage == raft.Voter {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// twoSuffice reports whether two members are a majority of the voters.
func twoSuffice(voters []raft.ServerID, a, b raft.ServerID) bool {
	both := a != b && slices.Contains(voters, a) && slices.Contains(voters, b)
	return both && len(voters) <= 3
}

// witnessedIndex returns a read index for the reads that had arrived when another member gave its testimony; ok is false if that proves
// nothing.
func (s *Store) witnessedIndex(testimony []byte) (rev node.Rev, ok bool) {
	r := state.Reader{Rest: testimony}
	term, id := r.Uvarint(), raft.ServerID(r.String())
	if term != s.term.Load() || !twoSuffice(s.voters(), s.id, id) {
		return 0, false
	}
	rev = node.Rev(s.raft.CommitIndex())
	return rev, s.leading() && s.raft.CurrentTerm() == term
}

// witness is the leader's connection to one other voter.
type witness struct {
	mu     sync.Mutex // guards the fields below
	line   *line      // nil = there is none
	sought time.Time  // when the last attempt to find one began
	turn   int        // counts the attempts
}

// askWitness returns a read index; ok is false if the witness has not confirmed it.
func (s *Store) askWitness() (rev node.Rev, ok bool) {
	if s.port == nil || s.term.Load() != s.raft.CurrentTerm() { // readRound opens the term
		return 0, false
	}
	l := s.witnessLine()
	if l == nil {
		return 0, false
	}
	if rev, ok = s.hear(l, witnessWait); !ok {
		l.end()
	}
	return rev, ok
}

func (s *Store) hear(l *line, wait time.Duration) (node.Rev, bool) {
	ctx, cancel := context.WithTimeout(s.life, wait)
	defer cancel()
	testimony, err := l.ask(ctx, callTerm, nil)
	if err != nil {
		return 0, false
	}
	return s.witnessedIndex(testimony)
}

// witnessLine returns the connection to the witness. Without one it returns nil, and has the other voters tried in turn.
func (s *Store) witnessLine() *line {
	w := &s.witness
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.line != nil && w.line.alive() {
		return w.line
	}
	if time.Since(w.sought) < witnessRetry {
		return nil
	}
	w.sought, w.turn = time.Now(), w.turn+1
	voters := s.voters()
	if others := slices.DeleteFunc(slices.Clone(voters), func(id raft.ServerID) bool { return !twoSuffice(voters, s.id, id) }); len(others) > 0 {
		candidate := others[w.turn%len(others)]
		s.port.spawn(func() { s.tryWitness(candidate) })
	}
	return nil
}

// tryWitness makes a voter the witness if it gives a testimony.
func (s *Store) tryWitness(id raft.ServerID) {
	l, err := s.port.open(string(id), time.Second)
	if err != nil {
		return // raft reports members that cannot be reached
	}
	if _, ok := s.hear(l, time.Second); !ok {
		l.end()
		return
	}
	s.witness.replace(l)
}

// replace ends the connection to the present witness; l may be nil.
func (w *witness) replace(l *line) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.line != nil {
		w.line.end()
	}
	w.line = l
}
