// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"context"
	"sort"
	"sync"

	"ferrite/node"
	"ferrite/persistence"
)

// ring holds the newest changes in log order. It is bounded by the bytes of the records behind them; each eviction raises floor. It has no
// lock: see replica.
type ring struct {
	list  []ringEntry // list[head:] are live
	head  int
	bytes int
	floor node.Rev // changes at or before it may be gone
}

type ringEntry struct {
	change persistence.Change
	old    any // the value that the change replaced, of records in memory
	size   int
}

// A ring keeps at least minRingBytes of changes and at most an eighth of what the index holds.
const (
	minRingBytes = 1 << 20
	changeCost   = 128 // bytes of a change besides its record
)

// usualSwell is the most that an ordinary record weighs for each of its encoded bytes.
const usualSwell = 8

// ringSize is what a record counts in the ring. One that swells in memory counts more, or a project could fill the memory with what it
// has deleted (A5).
func (r *Stored) ringSize() int { return int(max(r.size, r.weight/usualSwell)) }

func (r *ring) add(c persistence.Change, replaced *Stored, size, limit int) {
	e := ringEntry{change: c, size: size + changeCost}
	if replaced != nil && !c.Key.Kind.Info().OnDisk {
		e.old, e.size = replaced.value(), max(size, replaced.ringSize())+changeCost
	}
	r.list = append(r.list, e)
	r.bytes += e.size
	r.trim(limit)
}

// trim evicts the oldest changes beyond a number of bytes.
func (r *ring) trim(limit int) {
	for r.bytes > limit && r.head < len(r.list)-1 {
		old := r.list[r.head]
		r.floor = old.change.Rev
		r.bytes -= old.size
		r.list[r.head] = ringEntry{}
		r.head++
	}
	if r.head > 64 && r.head > len(r.list)/2 {
		n := copy(r.list, r.list[r.head:])
		clear(r.list[n:])
		r.list, r.head = r.list[:n], 0
	}
}

// between returns the entries with from < Rev <= upto, about limit of them but whole revisions; ok = false when some of
// them are gone. They are valid until the next add.
func (r *ring) between(from, upto node.Rev, limit int) (entries []ringEntry, ok bool) {
	if from < r.floor {
		return nil, false
	}
	live := r.list[r.head:]
	live = live[sort.Search(len(live), func(i int) bool { return live[i].change.Rev > from }):]
	for i, e := range live {
		if e.change.Rev > upto || i >= max(limit, 1) && e.change.Rev != live[i-1].change.Rev {
			return live[:i], true
		}
	}
	return live, true
}

// after is a copy of the changes that between finds.
func (r *ring) after(from, upto node.Rev, limit int) ([]persistence.Change, bool) {
	entries, ok := r.between(from, upto, limit)
	out := make([]persistence.Change, len(entries))
	for i, e := range entries {
		out[i] = e.change
	}
	return out, ok
}

// watcher implements Watcher. Next is for one goroutine at a time; Close for any.
type watcher struct {
	r      *Replica
	ctx    context.Context
	cancel context.CancelFunc
	mu     sync.Mutex // guards at
	at     node.Rev
}

const watchBatch = 1024

// Next implements Watcher. It ends with ErrCompacted, ErrClosed or the context's error.
func (w *watcher) Next() ([]persistence.Change, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for {
		if err := w.ctx.Err(); err != nil {
			return nil, err
		}
		wake := w.r.changed.Next()
		if err := w.r.Stopped(); err != nil {
			return nil, err
		}
		list, ok := w.r.changesAfter(w.at, watchBatch)
		if !ok {
			return nil, persistence.ErrCompacted
		}
		if len(list) > 0 {
			w.at = list[len(list)-1].Rev
			return list, nil
		}
		select {
		case <-wake:
		case <-w.ctx.Done():
		}
	}
}

// Close implements Watcher: a Next that waits returns.
func (w *watcher) Close() { w.cancel() }
