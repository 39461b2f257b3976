// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package memory

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/seal"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
)

// Options are the settings of New; the zero value is valid.
type Options struct {
	Name   string           // Role's leader; "" = "memory"
	Clock  func() time.Time // nil = time.Now
	Bounds state.Bounds     // of the outbox
}

// Fault is what a hook does to a transaction: it waits for Delay, then returns Err instead of applying it, or (Applied) after applying it,
// as when the response is lost.
type Fault struct {
	Delay   time.Duration
	Err     error
	Applied bool
}

// Store is a Store without a disk: the same state machine, encodings and errors as raftstore, for tests and simulation. It runs a goroutine
// only during a Submit, so that it may be used inside a synctest bubble; its revisions count 1, 2, 3.
type Store struct {
	*state.Replica
	opts Options

	log sync.Mutex // held while an entry is applied

	mem     sync.Mutex // guards the fields below
	hook    func(persistence.Tx) Fault
	quorum  bool
	contact time.Time // when the quorum was lost
	pending []*memCall
	running bool
}

var _ persistence.Store = (*Store)(nil)

type memCall struct {
	tx   persistence.Tx
	done func(node.Rev, error)
	mu   sync.Mutex // guards the fields below
	took bool       // being applied: it can no longer be withdrawn
	gone bool       // withdrawn
}

// New returns an empty store.
func New(opts Options) *Store {
	opts.Name = cmp.Or(opts.Name, "memory")
	if opts.Clock == nil {
		opts.Clock = time.Now
	}
	s, err := seal.NewRing(make([]byte, seal.KeySize))
	if err != nil {
		panic(err) // the key has the right size
	}
	m := &Store{opts: opts, quorum: true}
	m.Replica = state.NewReplica(state.NewCodec(s), opts.Bounds, storage.NewTree(), func(err error) { panic(err) })
	return m
}

// SetHook makes every later transaction go through hook; nil takes it away.
func (m *Store) SetHook(hook func(persistence.Tx) Fault) {
	m.mem.Lock()
	defer m.mem.Unlock()
	m.hook = hook
}

// SetQuorum simulates losing and regaining the quorum. Without it, writes and read indexes return ErrNoQuorum and LeaderContact stops
// advancing.
func (m *Store) SetQuorum(have bool) {
	m.mem.Lock()
	defer m.mem.Unlock()
	if m.quorum && !have {
		m.contact = m.opts.Clock()
	}
	m.quorum = have
}

// Commit implements Store. Without hook and pending Submits it applies tx in the caller's goroutine.
func (m *Store) Commit(ctx context.Context, tx persistence.Tx) (node.Rev, error) {
	if err := ctx.Err(); err != nil {
		return 0, state.NotWritten(err)
	}
	if m.idle() {
		return m.commit(tx)
	}
	type answer struct {
		rev node.Rev
		err error
	}
	ch := make(chan answer, 1)
	c := m.enqueue(tx, func(rev node.Rev, err error) { ch <- answer{rev, err} })
	select {
	case a := <-ch:
		return a.rev, a.err
	case <-ctx.Done():
		if c.withdraw() {
			return 0, state.NotWritten(ctx.Err())
		}
		a := <-ch
		return a.rev, a.err
	}
}

// Submit implements Store. The calls of done come in the order of Submit.
func (m *Store) Submit(tx persistence.Tx, done func(node.Rev, error)) { m.enqueue(tx, done) }

func (m *Store) idle() bool {
	m.mem.Lock()
	defer m.mem.Unlock()
	return m.hook == nil && !m.running
}

func (m *Store) enqueue(tx persistence.Tx, done func(node.Rev, error)) *memCall {
	m.mem.Lock()
	defer m.mem.Unlock()
	c := &memCall{tx: tx, done: done}
	m.pending = append(m.pending, c)
	if !m.running {
		m.running = true
		go m.drain()
	}
	return c
}

// drain processes the pending calls and returns.
func (m *Store) drain() {
	for {
		m.mem.Lock()
		if len(m.pending) == 0 {
			m.running = false
			m.mem.Unlock()
			return
		}
		c := m.pending[0]
		m.pending = m.pending[1:]
		hook := m.hook
		m.mem.Unlock()
		m.serve(c, hook)
	}
}

func (m *Store) serve(c *memCall, hook func(persistence.Tx) Fault) {
	var f Fault
	if hook != nil {
		f = hook(c.tx)
	}
	if f.Delay > 0 {
		time.Sleep(f.Delay)
	}
	if !c.take() {
		return
	}
	if f.Err != nil && !f.Applied {
		c.done(0, f.Err)
		return
	}
	rev, err := m.commit(c.tx)
	if f.Err != nil {
		rev, err = 0, f.Err
	}
	c.done(rev, err)
}

func (c *memCall) take() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.took = !c.gone
	return c.took
}

func (c *memCall) withdraw() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.gone = !c.took
	return c.gone
}

func (m *Store) commit(tx persistence.Tx) (node.Rev, error) {
	e, err := m.Prepare(tx)
	if err != nil {
		return 0, err
	}
	rev, err := m.propose(e)
	if err == nil && len(tx.Events) > 0 {
		m.trim()
	}
	return rev, err
}

// propose stands in for the log: it encodes the entry, decodes it and applies the result.
func (m *Store) propose(e *state.Entry) (node.Rev, error) {
	if !m.hasQuorum() {
		return 0, persistence.ErrNoQuorum
	}
	for _, ahead := range e.Ahead {
		if _, err := m.propose(ahead); err != nil {
			return 0, err
		}
	}
	if err := e.Stamp(m.opts.Clock()); err != nil {
		return 0, err
	}
	data, err := e.Pack()
	if err != nil {
		return 0, err
	}
	m.log.Lock()
	defer m.log.Unlock()
	if err := m.Stopped(); err != nil {
		return 0, err
	}
	out := m.Apply([]state.LogEntry{{Rev: m.Applied() + 1, Data: data}})[0]
	if out.Err != nil {
		return 0, out.Err
	}
	return out.Rev, nil
}

// trim keeps the outbox within its bounds.
func (m *Store) trim() {
	for t := m.Overdue(m.opts.Clock()); t != nil; t = m.Overdue(m.opts.Clock()) {
		if _, err := m.propose(&state.Entry{Trim: t}); err != nil {
			return // without a quorum, the next event retries it
		}
	}
}

// SetCursor implements Store.
func (m *Store) SetCursor(ctx context.Context, name string, rev node.Rev, index int) error {
	if err := ctx.Err(); err != nil {
		return state.NotWritten(err)
	}
	return m.MoveCursor(ctx, name, rev, index, func(_ context.Context, e *state.Entry) (node.Rev, error) { return m.propose(e) })
}

// Stash implements Store.
func (m *Store) Stash(ctx context.Context, v any) (node.Large, func(), error) {
	if !m.NewFormats() {
		if _, err := m.commit(state.SwitchFormats()); !m.NewFormats() {
			return node.Large{}, nil, err
		}
	}
	ref, end, err := m.StashWith(ctx, v, func(_ context.Context, e *state.Entry) (node.Rev, error) { return m.propose(e) })
	if err != nil {
		return node.Large{}, nil, err
	}
	return ref, func() { _, _ = m.propose(end) }, nil
}

// ReadIndex implements Store: every acknowledged write is applied already.
func (m *Store) ReadIndex(ctx context.Context) (node.Rev, error) {
	if err := errors.Join(ctx.Err(), m.Stopped()); err != nil {
		return 0, err
	}
	if !m.hasQuorum() {
		return 0, persistence.ErrNoQuorum
	}
	return m.Applied(), nil
}

func (m *Store) hasQuorum() bool {
	m.mem.Lock()
	defer m.mem.Unlock()
	return m.quorum
}

// LeaderContact implements Store.
func (m *Store) LeaderContact() time.Time {
	m.mem.Lock()
	defer m.mem.Unlock()
	if !m.quorum {
		return m.contact
	}
	return m.opts.Clock()
}

// Role implements Store.
func (m *Store) Role() (leader string, voter, isLeader bool) {
	if !m.hasQuorum() {
		return "", true, false
	}
	return m.opts.Name, true, true
}

// Close implements Store.
func (m *Store) Close() error {
	m.log.Lock()
	defer m.log.Unlock()
	if errors.Is(m.Stopped(), persistence.ErrClosed) {
		return nil
	}
	return m.Shut()
}
