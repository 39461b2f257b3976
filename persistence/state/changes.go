// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"cmp"
	"slices"

	"github.com/google/btree"

	"ferrite/node"
	"ferrite/persistence"
)

// maxDeletions is how many deleted nodes and resources a replica remembers, at about 100 bytes each.
const maxDeletions = 1 << 16

// deletions are the newest deletions in log order. The index shows every other change by a record's revision.
type deletions struct {
	list  []persistence.Change // entries are never overwritten, so readers may keep the slice
	floor node.Rev             // deletions at or before it may be gone
}

func (d *deletions) add(rev node.Rev, key persistence.Key) {
	if info := key.Kind.Info(); info.Head == nil || info.OnDisk {
		return
	}
	if len(d.list) == maxDeletions {
		d.floor, d.list = d.list[0].Rev, d.list[1:]
	}
	d.list = append(d.list, persistence.Change{Rev: rev, Key: key})
}

// Moved implements ChangeLog.
func (r *Replica) Moved() uint64 { return r.moved.Load() }

// Deltas implements ChangeLog.
func (r *Replica) Deltas(from, upto node.Rev, limit int) ([]persistence.Delta, bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	entries, ok := r.ring.between(from, upto, limit)
	list := make([]persistence.Delta, len(entries))
	for i, e := range entries {
		list[i] = persistence.Delta{Change: e.change, Old: e.old}
	}
	return list, ok
}

// ChangedSince implements ChangeLog.
func (r *Replica) ChangedSince(kinds []persistence.Kind, from, upto node.Rev, limit int) ([]persistence.Delta, bool) {
	var trees []*btree.BTreeG[*Stored]
	r.mu.Lock()
	deleted := r.deleted
	for _, k := range kinds {
		if t := r.x.byID[k]; t != nil {
			trees = append(trees, t.Clone())
		}
	}
	r.mu.Unlock()
	if from < deleted.floor {
		return nil, false
	}
	var list []persistence.Delta
	inRange := func(rev node.Rev) bool { return from < rev && rev <= upto }
	add := func(c persistence.Change) {
		if list = append(list, persistence.Delta{Change: c}); len(list) == cap(list) && len(list) >= 2*limit {
			list = oldest(list, limit)
			upto = list[len(list)-1].Rev
		}
	}
	for _, c := range deleted.list {
		if inRange(c.Rev) && slices.Contains(kinds, c.Key.Kind) {
			add(c)
		}
	}
	for _, t := range trees {
		t.Ascend(func(s *Stored) bool {
			if inRange(s.Rev) {
				add(persistence.Change{Rev: s.Rev, Key: s.Key, Value: s.value()})
			}
			return true
		})
	}
	return oldest(list, limit), true
}

// oldest sorts a list by revision and keeps limit entries, plus the rest of the last revision.
func oldest(list []persistence.Delta, limit int) []persistence.Delta {
	slices.SortStableFunc(list, func(a, b persistence.Delta) int { return cmp.Compare(a.Rev, b.Rev) })
	end := min(len(list), max(limit, 1))
	for end < len(list) && list[end].Rev == list[end-1].Rev {
		end++
	}
	return list[:end]
}
