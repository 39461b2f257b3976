// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/internal/sched/fair"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
)

// The committer submits at most groupSize transactions to the log at once, with at most groups such groups in flight (in the log file, in
// the state machine, or returning). Without that bound nothing would be batched: the state machine is the slowest stage, and each writer
// that it answers would queue up again with a batch of one. settleTime bounds the search for an unknown outcome.
const (
	groupSize  = 256
	groups     = 3
	settleTime = 2 * time.Second
)

// proposal is a transaction in flight.
type proposal struct {
	entry  *state.Entry
	data   []byte
	done   func(node.Rev, error)
	state  atomic.Int32 // waiting, sent or withdrawn
	future future
	line   fair.Line
	born   time.Time
	handed time.Time // when its turn came
	// foreign: it came from another member, which resolves an unknown outcome itself.
	foreign bool
	flight  *atomic.Int64 // its in-flight counter; may be nil

	unhurried bool // see persistence.Tx
}

// future delivers the log's result: Error waits for it, Response is an outcome.
type future interface {
	Error() error
	Response() any
}

const (
	waiting int32 = iota
	sent
	withdrawn
)

func (p *proposal) withdraw() bool { return p.state.CompareAndSwap(waiting, withdrawn) }

// failed answers a proposal that the log did not confirm.
func (s *Store) failed(p *proposal, err error) {
	switch {
	case p.foreign:
		p.done(0, err)
	case s.port != nil && unwritten(err) && time.Since(p.born) < leaderWait: // an election: retry at the new leader
		p.state.Store(waiting)
		s.again(p)
	case errors.Is(err, errNotLeader), errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrEnqueueTimeout), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		p.done(0, state.NotWritten(err))
	case errors.Is(err, storage.ErrNoRoom): // the log refused the append
		p.done(0, persistence.ErrDiskLow)
	case errors.Is(err, raft.ErrRaftShutdown):
		p.done(0, fmt.Errorf("%w: %w", persistence.ErrUnknown, persistence.ErrClosed))
	default:
		s.committer.ended.Go(func() { // safe: the committer is still running while it settles
			rev, unsettled := s.lookFor(p.entry)
			if unsettled != nil {
				unsettled = fmt.Errorf("%w: %w", unsettled, err)
			}
			p.done(rev, unsettled)
		})
	}
}

// lookFor resolves an unknown outcome after a read index. Our transaction id in a record means committed; a condition that still holds
// means not written (L2).
func (s *Store) lookFor(e *state.Entry) (node.Rev, error) {
	ctx, cancel := context.WithTimeout(s.life, settleTime)
	defer cancel()
	for {
		_, err := s.ReadIndex(ctx)
		if err == nil {
			break
		}
		if !errors.Is(err, persistence.ErrNoQuorum) {
			return 0, persistence.ErrUnknown
		}
		select {
		case <-ctx.Done():
			return 0, persistence.ErrUnknown
		case <-time.After(20 * time.Millisecond):
		}
	}
	if rev, ok := s.Wrote(e); ok {
		return rev, nil
	}
	if s.port == nil && s.Untouched(e) { // with several members it may still wait in a leader that cannot be reached
		return 0, persistence.ErrNoQuorum
	}
	return 0, persistence.ErrUnknown
}

// Submit implements Store. The calls of done come in log order.
func (s *Store) Submit(tx persistence.Tx, done func(node.Rev, error)) {
	if _, err := s.submit(tx, done); err != nil {
		go done(0, err)
	}
}

func (s *Store) submit(tx persistence.Tx, done func(node.Rev, error)) (*proposal, error) {
	if err := s.Stopped(); err != nil {
		return nil, err
	}
	grows := len(tx.Put)+len(tx.Events) > 0
	if s.low.Load() && grows && !tx.OnLowDisk {
		return nil, persistence.ErrDiskLow
	}
	return s.submitSealed(func() (*state.Entry, error) { return s.Prepare(tx) }, done)
}

// submitSealed queues an entry that prepare seals, in such a way that a key rotation waits for it.
func (s *Store) submitSealed(prepare func() (*state.Entry, error), done func(node.Rev, error)) (*proposal, error) {
	s.Keys.sealing.RLock()
	defer s.Keys.sealing.RUnlock()
	e, err := prepare()
	if err != nil {
		return nil, err
	}
	flight := s.Keys.flights.now()
	flight.Add(1)
	p, err := s.enqueue(e, func(rev node.Rev, err error) {
		flight.Add(-1)
		done(rev, err)
	})
	if err != nil {
		flight.Add(-1)
		return p, err
	}
	p.flight = flight
	return p, nil
}

func (s *Store) enqueue(e *state.Entry, done func(node.Rev, error)) (*proposal, error) {
	if s.full.Load() {
		return nil, persistence.ErrDiskLow
	}
	if s.hung() {
		return nil, state.NotWritten(errHung)
	}
	if err := e.Stamp(s.cfg.Clock()); err != nil {
		return nil, err
	}
	data, err := e.Pack()
	if err != nil {
		return nil, err
	}
	for _, ahead := range e.Ahead {
		ahead.Line = e.Line                                                   // so that it stays ahead
		if _, err := s.enqueue(ahead, func(node.Rev, error) {}); err != nil { // if one fails later, the log refuses e
			return nil, err
		}
	}
	e.Ahead = nil
	p := &proposal{entry: e, data: data, done: s.Remember(e, done), line: e.Line, unhurried: e.Unhurried, born: time.Now()}
	if err = s.committer.add(p); err != nil {
		s.Discard(e)
	}
	return p, err
}

// Commit implements Store. When ctx ends before the transaction was handed to the log, nothing was written: the error
// is ErrNoQuorum and the context's. When it ends later, the log's answer is awaited for two seconds more.
func (s *Store) Commit(ctx context.Context, tx persistence.Tx) (node.Rev, error) {
	return s.wait(ctx, func(done func(node.Rev, error)) (*proposal, error) { return s.submit(tx, done) })
}

// propose commits an internal entry.
func (s *Store) propose(ctx context.Context, e *state.Entry) (node.Rev, error) {
	return s.wait(ctx, func(done func(node.Rev, error)) (*proposal, error) { return s.enqueue(e, done) })
}

func (s *Store) wait(ctx context.Context, send func(func(node.Rev, error)) (*proposal, error)) (node.Rev, error) {
	if err := ctx.Err(); err != nil {
		return 0, state.NotWritten(err)
	}
	ch := make(chan state.Outcome, 1)
	p, err := send(func(rev node.Rev, err error) { ch <- state.Outcome{Rev: rev, Err: err} })
	if err != nil {
		return 0, err
	}
	select {
	case out := <-ch:
		return out.Rev, out.Err
	case <-ctx.Done():
	}
	if p.withdraw() {
		s.Discard(p.entry)
		if p.flight != nil {
			p.flight.Add(-1)
		}
		return 0, state.NotWritten(ctx.Err())
	}
	timer := time.NewTimer(settleTime)
	defer timer.Stop()
	select {
	case out := <-ch:
		return out.Rev, out.Err
	case <-timer.C:
	}
	if rev, ok := s.Wrote(p.entry); ok {
		return rev, nil
	}
	return 0, fmt.Errorf("%w: %w", persistence.ErrUnknown, ctx.Err())
}

// SetCursor implements Store. It is allowed on a low disk, because it lets the outbox shrink.
func (s *Store) SetCursor(ctx context.Context, name string, rev node.Rev, index int) error {
	if err := s.Stopped(); err != nil {
		return err
	}
	return s.MoveCursor(ctx, name, rev, index, s.propose)
}
