// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/state"
)

// rounds lets many callers share one answer of run. A caller joins only a round that starts after it arrived: what was
// acknowledged before the call is then in the answer (R1).
type rounds struct {
	run func() (node.Rev, error)

	mu      sync.Mutex // guards the fields below
	running bool
	current *round // the round that runs, nil = none
	next    *round // the round that has not started yet, nil = no waiters
}

type round struct {
	done chan struct{}
	rev  node.Rev
	err  error
}

func (r *rounds) join(ctx context.Context) (node.Rev, error) {
	r.mu.Lock()
	mine := r.next
	if mine == nil {
		mine = &round{done: make(chan struct{})}
		r.next = mine
	}
	if !r.running {
		r.running = true
		go r.work()
	}
	r.mu.Unlock()
	select {
	case <-mine.done:
		return mine.rev, mine.err
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}

// work runs rounds until nobody waits.
func (r *rounds) work() {
	for {
		runtime.Gosched() // callers that are ready to run join this round; a lone one loses no time
		r.mu.Lock()
		cur := r.next
		r.current, r.next = cur, nil
		r.running = cur != nil
		r.mu.Unlock()
		if cur == nil {
			return
		}
		rev, err := r.run()
		r.mu.Lock()
		abandoned := r.current != cur
		if !abandoned {
			r.current = nil
		}
		r.mu.Unlock()
		if abandoned {
			return
		}
		cur.rev, cur.err = rev, err
		close(cur.done)
	}
}

// abandon fails the round that runs, and lets the next one begin without waiting for it.
func (r *rounds) abandon(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if cur := r.current; cur != nil {
		r.current, cur.err = nil, err
		close(cur.done)
		go r.work()
	}
}

// ReadIndex implements Store.
func (s *Store) ReadIndex(ctx context.Context) (node.Rev, error) {
	if err := s.Stopped(); err != nil {
		return 0, err
	}
	if s.port == nil && s.term.Load() == s.raft.CurrentTerm() { // a leader without a port is the only voter: a shared round saves nothing
		if rev := node.Rev(s.raft.CommitIndex()); s.leading() {
			return rev, s.WaitApplied(ctx, rev)
		}
	}
	for {
		rev, err := s.rounds.join(ctx)
		if err == nil {
			return rev, s.WaitApplied(ctx, rev)
		}
		if s.port == nil || !errors.Is(err, persistence.ErrNoQuorum) {
			return 0, err
		}
		select { // R4: an election takes a second
		case <-ctx.Done():
			return 0, err
		case <-s.life.Done():
			return 0, persistence.ErrClosed
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// round asks the leader, local or remote, for a read index.
func (s *Store) round() (node.Rev, error) {
	if s.port != nil && !s.leading() {
		return s.askLeader(s.life, s.testimony())
	}
	if rev, ok := s.askWitness(); ok {
		return rev, nil
	}
	return s.readRound()
}

// raftsIndex is a read index that raft itself has confirmed, which shows that the leader's main loop runs.
func (s *Store) raftsIndex(ctx context.Context) (node.Rev, error) {
	if s.leading() {
		return s.leaderRounds.join(ctx)
	}
	return s.askLeader(ctx, nil)
}

// askLeader is a follower's round. Without a testimony, the leader asks raft.
func (s *Store) askLeader(ctx context.Context, testimony []byte) (node.Rev, error) {
	if s.hung() {
		return 0, fmt.Errorf("%w: %w", persistence.ErrNoQuorum, errHung)
	}
	ctx, cancel := context.WithTimeout(ctx, leaderWait)
	defer cancel()
	l := s.toLeader(ctx, 0)
	if l == nil {
		return 0, fmt.Errorf("%w: the log has no leader", persistence.ErrNoQuorum)
	}
	b, err := l.ask(ctx, callRead, testimony)
	if err != nil {
		return 0, fmt.Errorf("%w: asking %s: %w", persistence.ErrNoQuorum, l.to, err)
	}
	rev, err := decodeOutcome(b)
	if err != nil {
		return 0, fmt.Errorf("%w: %w", persistence.ErrNoQuorum, err)
	}
	return rev, nil
}

// readRound is one round of R1 on the leader. It commits an entry once per term, so that all earlier terms are committed, then reads the
// commit index, then verifies its leadership.
func (s *Store) readRound() (node.Rev, error) {
	if err := s.openTerm(); err != nil {
		return 0, err
	}
	term := s.term.Load()
	rev := node.Rev(s.raft.CommitIndex())
	if s.alone() {
		return rev, nil // we are the only voter: no other member can lead until we add it
	}
	if err := s.verifyLeader(term); err != nil {
		return 0, fmt.Errorf("%w: %w", persistence.ErrNoQuorum, err)
	}
	if s.raft.CurrentTerm() != term { // another one may have led between the index and the proof
		return 0, persistence.ErrNoQuorum
	}
	return rev, nil
}

// openTerm commits an empty entry once in each term that we lead. Raft's barrier would not do, because the state machine does not see it.
// From here on every entry moves applied, so that waiting for the commit index ends.
func (s *Store) openTerm() error {
	if !s.leading() {
		return persistence.ErrNoQuorum
	}
	term := s.raft.CurrentTerm()
	if s.term.Load() == term {
		return nil
	}
	e := &state.Entry{}
	f := s.raft.Apply(e.Encode(), 0)
	if err := f.Error(); err != nil {
		if errors.Is(err, raft.ErrRaftShutdown) {
			return persistence.ErrClosed
		}
		return fmt.Errorf("%w: %w", persistence.ErrNoQuorum, err)
	}
	if out, ok := f.Response().(state.Outcome); ok && out.Err != nil {
		return out.Err
	}
	if s.leading() && s.raft.CurrentTerm() == term {
		s.term.Store(term)
		return nil
	}
	return persistence.ErrNoQuorum
}

// leading reports whether this member acts as the leader. Raft itself cannot step down while its disk hangs.
func (s *Store) leading() bool { return s.raft.State() == raft.Leader && !s.isolated() }

// alone reports whether we are the only voter, by the newest configuration, committed or not.
func (s *Store) alone() bool {
	voters := s.voters()
	return len(voters) == 1 && voters[0] == s.id && s.leading()
}
