// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"errors"
	"time"

	"ferrite/persistence/datadir"
)

// Badger writes through memory maps of sparse files. On a full disk such a write returns no error: it kills the process with SIGBUS. Every
// write therefore checks the disk first.

// ErrNoRoom says that a write was not attempted, because the disk is full.
var ErrNoRoom = errors.New("the disk is full")

// spareRoom is the free space that must remain after a write: a memory table that fills up is written once more, as a table.
const spareRoom = 5 << 20

// hasRoom reports whether the disk can take a write of that many bytes.
func (b *Badger) hasRoom(bytes int) bool {
	free, err := datadir.Disk{Dir: b.dir, Free: b.free}.Space()
	return err != nil || free >= uint64(bytes)+spareRoom
}

// WaitForRoom makes commits on a full disk wait until there is room or stop is closed, instead of failing with ErrNoRoom at once. It must
// not be called during a commit.
func (b *Badger) WaitForRoom(stop <-chan struct{}) { b.stop = stop }

// makeRoom returns nil when the disk can take a write of that many bytes.
func (b *Badger) makeRoom(bytes int) error {
	for !b.hasRoom(bytes) {
		if b.stop == nil {
			return ErrNoRoom
		}
		select {
		case <-b.stop:
			return ErrNoRoom
		case <-time.After(100 * time.Millisecond):
		}
	}
	return nil
}

// batchBytes bounds the keys and values of one transaction of a batch. Badger's own batch counts a large value as a pointer only, and would
// hold gigabytes in memory.
const batchBytes = 2 << 20

// batch implements Batch.
type batch struct {
	b  *Badger
	tx *badgerTx // nil = nothing is pending
}

func (w *batch) Set(key, value []byte) error {
	if err := w.prepare(cost(key, value)); err != nil {
		return err
	}
	return w.tx.Set(key, value)
}

func (w *batch) del(key []byte) error {
	if err := w.prepare(cost(key, nil)); err != nil {
		return err
	}
	return w.tx.Del(key)
}

// prepare makes sure that there is a transaction that can take a change of that cost.
func (w *batch) prepare(cost int) error {
	if w.tx != nil && (w.tx.taken+cost > FullTx || w.tx.bytes > batchBytes) {
		if err := w.Flush(); err != nil {
			return err
		}
	}
	if w.tx == nil {
		w.tx = w.b.begin()
	}
	return nil
}

func (w *batch) Flush() error {
	defer w.Cancel()
	if w.tx == nil {
		return nil
	}
	return w.tx.Commit()
}

func (w *batch) Cancel() {
	if w.tx != nil {
		w.tx.Discard()
		w.tx = nil
	}
}
