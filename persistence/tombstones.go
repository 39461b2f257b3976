// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import (
	"slices"
	"time"
)

// EpochFloorKey is the tombstone that stands for all expired ones: it has the highest of their epochs. No node has its ID, and a restore
// raises it like any other (L5).
var EpochFloorKey = Key{Kind: KindTombstone, ID: "expired"}

// A tombstone expires after TombstoneAge, or when MaxTombstones are newer. S15 depends on neither, nor on any clock.
const (
	TombstoneAge  = 24 * time.Hour
	MaxTombstones = 1000
)

// expiryBatch is how many tombstones one entry deletes. Each takes two of an entry's 1,024 parts.
const expiryBatch = 500

// FormerEpoch returns an epoch that no deleted node with this UUID has exceeded, and the conditions under which that stays true.
func FormerEpoch(s Store, uuid string) (epoch uint64, unchanged []Cond) {
	epoch, own := epochAt(s, Key{Kind: KindTombstone, ID: uuid})
	if own.Rev != 0 {
		return epoch, []Cond{own}
	}
	// If such a node is created, deleted and expired before these conditions are checked, its epoch raises the floor.
	epoch, floor := epochAt(s, EpochFloorKey)
	return epoch, []Cond{own, floor}
}

// epochAt returns a tombstone's epoch, or 0 if there is none, and the condition that this has not changed.
func epochAt(s Store, k Key) (uint64, Cond) {
	r, ok := s.Get(k)
	if !ok {
		return 0, Cond{Key: k}
	}
	return r.Value.(*Tombstone).Epoch, Cond{Key: k, Rev: r.Rev}
}

// ExpiredTombstones returns the tombstones that are no longer kept, oldest first.
func ExpiredTombstones(s Store, now time.Time) []Record {
	var all []Record
	s.Scan(KindTombstone, "", func(r Record) bool {
		if r.Key != EpochFloorKey {
			all = append(all, r)
		}
		return true
	})
	deleted := func(r Record) time.Time { return r.Value.(*Tombstone).Deleted }
	slices.SortFunc(all, func(a, b Record) int { return deleted(a).Compare(deleted(b)) })
	n := max(0, len(all)-MaxTombstones)
	for n < len(all) && now.Sub(deleted(all[n])) >= TombstoneAge {
		n++
	}
	return all[:n]
}

// Expire returns the transaction that deletes the first of some tombstones, and those that are left. It raises the floor for all of them at
// once, because each rise makes the creations that are under way begin again. Only conductors that know the floor may be members.
func Expire(s Store, expired []Record) (tx Tx, left []Record) {
	floor, unchanged := epochAt(s, EpochFloorKey)
	tx.If = []Cond{unchanged}
	highest := floor
	for _, r := range expired {
		highest = max(highest, r.Value.(*Tombstone).Epoch)
	}
	if highest > floor {
		tx.Put = []Put{{Key: EpochFloorKey, Value: &Tombstone{Epoch: highest}}}
	}
	n := min(len(expired), expiryBatch)
	for _, r := range expired[:n] {
		tx.If = append(tx.If, Cond{Key: r.Key, Rev: r.Rev}) // the node may have been created and deleted again
		tx.Del = append(tx.Del, r.Key)
	}
	return tx, expired[n:]
}
