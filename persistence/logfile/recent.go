// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"sync"

	"github.com/hashicorp/raft"
)

// Recent keeps the newest entries of a log in memory, because replication and the state machine read them right after they are written.
// Unlike raft's own cache it is bounded in bytes too.
type Recent struct {
	Store
	mostBytes int

	mu          sync.RWMutex // guards the fields below
	ring        []*raft.Log  // by index, modulo its length
	first, next uint64       // it holds the entries from first to before next
	bytes       int          // of their data
}

// NewRecent returns a log that keeps at most that many entries and bytes in memory.
func NewRecent(store Store, entries, bytes int) *Recent {
	return &Recent{Store: store, mostBytes: bytes, ring: make([]*raft.Log, entries)}
}

func (r *Recent) slot(index uint64) **raft.Log { return &r.ring[index%uint64(len(r.ring))] }

// GetLog implements raft.LogStore.
func (r *Recent) GetLog(index uint64, entry *raft.Log) error {
	r.mu.RLock()
	kept := *r.slot(index)
	r.mu.RUnlock()
	if kept == nil || kept.Index != index {
		return r.Store.GetLog(index, entry)
	}
	*entry = *kept
	return nil
}

// StoreLog implements raft.LogStore.
func (r *Recent) StoreLog(entry *raft.Log) error { return r.StoreLogs([]*raft.Log{entry}) }

// StoreLogs implements raft.LogStore.
func (r *Recent) StoreLogs(entries []*raft.Log) error {
	if err := r.Store.StoreLogs(entries); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range entries {
		if e.Index != r.next {
			r.reset(e.Index)
		}
		for r.first < r.next && (*r.slot(e.Index) != nil || r.bytes+len(e.Data) > r.mostBytes) {
			r.bytes -= len((*r.slot(r.first)).Data)
			*r.slot(r.first) = nil
			r.first++
		}
		*r.slot(e.Index), r.next, r.bytes = e, e.Index+1, r.bytes+len(e.Data)
	}
	return nil
}

// DeleteRange implements raft.LogStore.
func (r *Recent) DeleteRange(from, to uint64) error {
	r.mu.Lock()
	r.reset(0)
	r.mu.Unlock()
	return r.Store.DeleteRange(from, to)
}

func (r *Recent) reset(next uint64) {
	clear(r.ring)
	r.first, r.next, r.bytes = next, next, 0
}
