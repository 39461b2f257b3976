// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"strings"
	"sync"
	"time"
)

// behindBytes bounds the queued keys and values, in bytes. gather is the batching delay when no reader is waiting: a transaction costs two
// synchronous writes regardless of its size.
const (
	behindBytes = 4 << 20
	gather      = 100 * time.Millisecond
)

// Behind is a storage that is written by a goroutine of its own: commit returns when the changes are queued, and
// whatever has queued up becomes one transaction, so that the busier the log is, the less each entry costs.
//
// This loses nothing. Changes are already durable in the log, and the storage holds a prefix of the log with its last index. A start
// replays the rest, and the log is truncated only up to a snapshot, which is a view. A view waits for all changes queued before it. A
// failed write stops the replica.
type Behind struct {
	Storage
	failed func(error)

	mu     sync.Mutex // guards the fields below
	change sync.Cond  // of stored, of room in open, of err
	open   *changes   // collects new changes
	busy   *changes   // is being written; nil = nothing
	queued uint64     // commits so far
	stored uint64     // of these, in the storage
	err    error

	some   chan struct{} // capacity 1: open is not empty
	urgent chan struct{} // capacity 1: a caller is waiting
	ended  chan struct{}
	ending sync.Once
	writer sync.WaitGroup
}

// changes are keys with their new values; nil deletes.
type changes struct {
	values map[string][]byte
	size   int // as Tx.Size
	bytes  int
	upTo   uint64 // of queued
}

func newChanges() *changes { return &changes{values: make(map[string][]byte)} }

func (c *changes) put(key, value []byte, size int) {
	c.values[string(key)] = value
	c.size += size
	c.bytes += len(key) + len(value)
}

// WriteBehind starts writing to store. It calls failed once if a write fails.
func WriteBehind(store Storage, failed func(error)) *Behind {
	w := &Behind{
		Storage: store, failed: failed, open: newChanges(),
		some: make(chan struct{}, 1), urgent: make(chan struct{}, 1), ended: make(chan struct{}),
	}
	w.change.L = &w.mu
	w.writer.Go(w.write)
	return w
}

func (w *Behind) write() {
	timer := time.NewTimer(gather)
	defer timer.Stop()
	for more := true; more; {
		select {
		case <-w.some:
		case <-w.ended:
			more = false
		}
		timer.Reset(gather)
		select {
		case <-timer.C:
		case <-w.urgent:
		case <-w.ended:
		}
		if !w.next() {
			return
		}
	}
}

// next writes the queued changes and reports whether that succeeded.
func (w *Behind) next() bool {
	w.mu.Lock()
	if w.open.upTo == 0 {
		w.mu.Unlock()
		return true
	}
	w.busy, w.open = w.open, newChanges()
	w.change.Broadcast() // there is room again
	w.mu.Unlock()
	err := w.flush(w.busy)
	if err != nil {
		w.failed(err) // before any waiter resumes
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.err = err
	if err == nil {
		w.stored, w.busy = w.busy.upTo, nil
	}
	w.change.Broadcast()
	return err == nil
}

// flush writes changes in one transaction.
func (w *Behind) flush(c *changes) error {
	tx := w.Storage.Begin()
	defer tx.Discard()
	for key, value := range c.values {
		var err error
		if value == nil {
			err = tx.Del([]byte(key))
		} else {
			err = tx.Set([]byte(key), value)
		}
		if err != nil {
			return err
		}
	}
	return tx.Commit()
}

// settle waits until the storage holds all that is queued by now.
func (w *Behind) settle() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	for want := w.queued; w.stored < want && w.err == nil; {
		hint(w.urgent)
		w.change.Wait()
	}
	return w.err
}

// hint signals the writer, unless a signal is pending.
func hint(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// View implements Storage.
func (w *Behind) View() View {
	_ = w.settle() // a failure has already stopped the replica
	return w.Storage.View()
}

// Latest reads a key as of the last commit, and does not wait until that is written. The caller must not change the value.
func (w *Behind) Latest(key []byte) ([]byte, error) {
	w.mu.Lock()
	for _, c := range []*changes{w.open, w.busy} {
		if c == nil {
			continue
		}
		if value, ok := c.values[string(key)]; ok {
			w.mu.Unlock()
			return value, nil
		}
	}
	w.mu.Unlock()
	v := w.Storage.View()
	defer v.Close()
	return v.Get(key)
}

// Close implements Storage: what is queued is written first.
func (w *Behind) Close() error {
	w.ending.Do(func() { close(w.ended) })
	w.writer.Wait()
	return w.Storage.Close()
}

// Begin implements Storage.
func (w *Behind) Begin() Tx { return &behindTx{w: w, own: newChanges()} }

type behindTx struct {
	w   *Behind
	own *changes
}

func (t *behindTx) Get(key []byte) ([]byte, error) {
	if value, ok := t.own.values[string(key)]; ok {
		return value, nil
	}
	return t.w.Latest(key)
}

func (t *behindTx) Keys(prefix []byte, fn func(key []byte)) error {
	if err := t.w.settle(); err != nil {
		return err
	}
	v := t.w.Storage.View()
	defer v.Close()
	err := v.Scan(prefix, nil, func(key []byte, _ func() ([]byte, error)) (bool, error) {
		if _, changed := t.own.values[string(key)]; !changed {
			fn(key)
		}
		return true, nil
	})
	for key, value := range t.own.values {
		if value != nil && strings.HasPrefix(key, string(prefix)) {
			fn([]byte(key))
		}
	}
	return err
}

func (t *behindTx) Set(key, value []byte) error {
	if value == nil {
		value = []byte{} // nil deletes
	}
	t.own.put(key, value, cost(key, value))
	return nil
}

func (t *behindTx) Del(key []byte) error {
	t.own.put(key, nil, cost(key, nil))
	return nil
}

func (t *behindTx) Size() int { return t.own.size }

// Commit queues the changes, when there is room.
func (t *behindTx) Commit() error {
	w := t.w
	w.mu.Lock()
	defer w.mu.Unlock()
	for w.open.upTo > 0 && (w.open.size+t.own.size > FullTx || w.open.bytes > behindBytes) && w.err == nil {
		hint(w.urgent)
		w.change.Wait()
	}
	if w.err != nil {
		return w.err
	}
	if w.open.upTo == 0 {
		w.open = t.own
	} else {
		for key, value := range t.own.values {
			w.open.values[key] = value
		}
		w.open.size += t.own.size
		w.open.bytes += t.own.bytes
	}
	w.queued++
	w.open.upTo = w.queued
	hint(w.some)
	return nil
}

func (t *behindTx) Discard() {}
