// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"errors"
	"fmt"
	"syscall"

	"github.com/hashicorp/raft"

	"ferrite/persistence/datadir"
)

// Store is what raft needs of its log file.
type Store interface {
	raft.LogStore
	raft.StableStore
	raft.MonotonicLogStore
	Close() error
}

// FailStop ends the process on the first failed write: hashicorp/raft would continue, and a retried fsync may succeed without having
// written.
type FailStop struct {
	Store
	Fail func(error) // ends the process
	// Damaged learns of an entry that cannot be read, and returns the error that raft gets; nil = Fail is called.
	Damaged func(index uint64, err error) error
	// Apart may veto truncating the log from an entry on; nil = no veto.
	Apart func(from uint64) error
}

func (g FailStop) must(what string, err error) error {
	if err != nil {
		err = fmt.Errorf("the log cannot be written: %s: %w", what, err)
		g.Fail(err)
	}
	return err
}

// GetLog returns nothing before the first index. raft-wal still finds truncated entries while they are in the active segment, and a new
// member would receive those, sealed with a dropped key, instead of the snapshot.
func (g FailStop) GetLog(index uint64, l *raft.Log) error {
	first, err := g.FirstIndex()
	if err == nil && index < first {
		return raft.ErrLogNotFound
	}
	if err != nil {
		return err
	}
	err = g.Store.GetLog(index, l)
	switch {
	case err == nil, !errors.Is(err, syscall.EIO) && !errors.As(err, new(*datadir.Damage)):
	case g.Damaged != nil:
		return g.Damaged(index, err)
	default:
		g.Fail(err) // raft would try again for ever
	}
	return err
}

// StoreLog implements raft.LogStore.
func (g FailStop) StoreLog(l *raft.Log) error { return g.must("append", g.Store.StoreLog(l)) }

// StoreLogs implements raft.LogStore.
func (g FailStop) StoreLogs(l []*raft.Log) error { return g.must("append", g.Store.StoreLogs(l)) }

// DeleteRange truncates the log's head, or its tail when the leader has conflicting entries.
func (g FailStop) DeleteRange(from, to uint64) error {
	first, err := g.FirstIndex()
	if err == nil && from > first && g.Apart != nil {
		err = g.Apart(from)
	}
	if err != nil {
		return err
	}
	return g.must("truncate", g.Store.DeleteRange(from, to))
}

// Set implements raft.StableStore.
func (g FailStop) Set(k, v []byte) error { return g.must("term and vote", g.Store.Set(k, v)) }

// SetUint64 implements raft.StableStore.
func (g FailStop) SetUint64(k []byte, v uint64) error {
	return g.must("term and vote", g.Store.SetUint64(k, v))
}
