// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/internal/sched/fair"
	"ferrite/persistence"
	"ferrite/persistence/state"
)

// leaderWait is how long a write waits for the election of a leader.
const leaderWait = 2 * time.Second

// upstream is the connection to the leader that this member follows.
type upstream struct {
	mu      sync.Mutex // guards below
	line    *line
	dialing *dialing // nil = none
	closed  bool
}

// dialing is a connection attempt in progress.
type dialing struct {
	to    string
	ended chan struct{}
}

func (l *upstream) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	if l.line != nil {
		l.line.end()
	}
}

// toLeader returns a connection to the leader; nil = none was found within wait (0 = one attempt), or we are the leader.
func (s *Store) toLeader(ctx context.Context, wait time.Duration) *line {
	end := time.Now().Add(wait)
	for {
		_, id := s.raft.LeaderWithID()
		if id == s.id {
			return nil
		}
		if id != "" {
			leads := func() bool { _, now := s.raft.LeaderWithID(); return now == id }
			if l := s.lineTo(string(id), leads); l != nil {
				return l
			}
		}
		if !time.Now().Before(end) {
			return nil
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// lineTo connects to a member for as long as leads reports it as leader; nil = no response. Dialing an unresponsive leader may block, but
// must not block callers that look for the next leader.
func (s *Store) lineTo(id string, leads func() bool) *line {
	l := &s.leader
	l.mu.Lock()
	if l.closed {
		l.mu.Unlock()
		return nil
	}
	if l.line != nil && l.line.to == id && l.line.alive() {
		defer l.mu.Unlock()
		return l.line
	}
	if l.line != nil {
		s.port.retire(l.line)
		l.line = nil
	}
	d := l.dialing
	if d == nil || d.to != id {
		d = &dialing{to: id, ended: make(chan struct{})}
		l.dialing = d
		s.port.ended.Go(func() { s.dialLeader(d) })
	}
	l.mu.Unlock()
	look := time.NewTicker(10 * time.Millisecond)
	defer look.Stop()
	for {
		select {
		case <-d.ended:
			l.mu.Lock()
			defer l.mu.Unlock()
			if l.line != nil && l.line.to == id && l.line.alive() {
				return l.line
			}
			return nil
		case <-look.C:
			if !leads() {
				return nil
			}
		case <-s.life.Done():
			return nil
		}
	}
}

// dialLeader dials, and discards the connection if another one is wanted by then.
func (s *Store) dialLeader(d *dialing) {
	defer close(d.ended)
	fresh, err := s.port.open(d.to, time.Second)
	l := &s.leader
	l.mu.Lock()
	defer l.mu.Unlock()
	wanted := l.dialing == d && !l.closed
	if l.dialing == d {
		l.dialing = nil
	}
	switch {
	case err != nil:
		if trouble := (*unsafe)(nil); errors.As(err, &trouble) && s.logged.due(d.to+trouble.text) {
			s.log.Warn("the log's leader cannot be contacted", "leader", d.to, "reason", trouble.text)
		}
		s.log.Debug("the log's leader does not answer", "leader", d.to, "err", err)
	case !wanted:
		fresh.end()
	default:
		l.line = fresh
	}
}

// follow retires the connection to a former leader. After a handover that member still answers pending calls, so that they are retried at
// the new leader. Callers do not wait for an unresponsive one.
func (s *Store) follow() {
	_, id := s.raft.LeaderWithID()
	if id != s.id {
		s.witness.replace(nil)
	}
	l := &s.leader
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.line != nil && l.line.to != string(id) {
		s.port.retire(l.line)
		l.line = nil
	}
}

// forwarded is the leader's answer to a proposal.
type forwarded struct {
	out state.Outcome
	err error
}

// Error implements future.
func (f *forwarded) Error() error { return f.err }

// Response implements future.
func (f *forwarded) Response() any { return f.out }

// appendHere submits a proposal to this member's raft.
func (s *Store) appendHere(p *proposal) future {
	if s.port == nil || s.leading() {
		return s.raft.Apply(p.data, 0)
	}
	return &forwarded{err: errNotLeader}
}

// forward submits a proposal to the leader at the other end of to. It sends the proposal to answered when that has its future.
func (s *Store) forward(p *proposal, to *line, answered chan<- *proposal) {
	done := func(b []byte, err error) {
		p.future = decodeForwarded(b, err)
		answered <- p
	}
	body := append(p.line.Append(make([]byte, 0, fair.LineSize+len(p.data))), p.data...)
	if err := to.send(callProposeInLine, body, done); err != nil {
		done(nil, err)
	}
}

func decodeForwarded(b []byte, err error) *forwarded {
	if err != nil {
		return &forwarded{err: err}
	}
	rev, err := decodeOutcome(b)
	var conflict *persistence.Conflict
	var taken *persistence.NotUnique
	var refused *refusal
	if errors.As(err, &conflict) || errors.As(err, &taken) || errors.As(err, &refused) {
		return &forwarded{out: state.Outcome{Rev: rev, Err: err}}
	}
	return &forwarded{out: state.Outcome{Rev: rev}, err: err}
}

// here waits until the local replica has what the leader applied, before the caller gets the result.
func (s *Store) here(out state.Outcome) state.Outcome {
	rev := out.Rev
	var conflict *persistence.Conflict
	if errors.As(out.Err, &conflict) {
		rev = conflict.Cur.Rev
	}
	ctx, cancel := context.WithTimeout(s.life, leaderWait)
	defer cancel()
	if err := s.WaitApplied(ctx, rev); err != nil && out.Err == nil {
		s.log.Warn("the local replica lags behind the log", "wanted", rev, "applied", s.Applied()) // R3: it is committed
	}
	if conflict != nil {
		if cur, ok := s.Get(conflict.Cur.Key); ok {
			conflict.Cur = cur
		}
	}
	return out
}

// unwritten reports that the log has certainly not taken a proposal.
func unwritten(err error) bool {
	return errors.Is(err, errNotLeader) || errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipTransferInProgress)
}

// again retries a proposal after a short delay.
func (s *Store) again(p *proposal) {
	time.AfterFunc(10*time.Millisecond, func() {
		if err := s.committer.add(p); err != nil && p.withdraw() {
			p.done(0, state.NotWritten(err))
		}
	})
}
