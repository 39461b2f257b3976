// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package drift

import (
	"context"
	"encoding/binary"
	"hash/fnv"
	"maps"
	"slices"
	"sort"
	"strconv"
	"time"

	"ferrite/persistence"
	"ferrite/persistence/fact"
)

// A reading that equals a node's records is not committed for that node. The nodes are divided into slots, which are read one after the
// other, and one record for each slot says when its nodes were last confirmed.

const (
	slots = 64
	// entryBytes is the size of a node in its slot's record: 8 bytes of its id, 4 of Unix time and 4 of settings. They are sorted by id.
	entryBytes = 16
	maxEntries = 256 << 10 / entryBytes // room for a million nodes
)

// confirmation is a reading that has changed nothing.
type confirmation struct {
	at       time.Time
	settings uint32 // the SettingsKey of the BIOS settings that were compared; 0 = none were
}

// idOf returns the short name of a node in its slot.
func idOf(uuid string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(uuid)) // it cannot fail
	return h.Sum64()
}

func slotOf(id uint64) int { return int(id >> 32 % slots) }

var slotKeys = func() (keys [slots]persistence.Key) {
	for slot := range keys {
		keys[slot] = fact.Readings.KeyOf(strconv.Itoa(slot))
	}
	return keys
}()

func decodeEntry(entry []byte) (uint64, confirmation) {
	return binary.BigEndian.Uint64(entry), confirmation{time.Unix(int64(binary.BigEndian.Uint32(entry[8:])), 0).UTC(), binary.BigEndian.Uint32(entry[12:])}
}

// confirmationOf returns a node's last confirmation, or a zero one.
func confirmationOf(store persistence.Store, uuid string) confirmation {
	id := idOf(uuid)
	record, _ := store.Get(slotKeys[slotOf(id)])
	data, _ := record.Value.([]byte)
	at := entryBytes * sort.Search(len(data)/entryBytes, func(i int) bool { return binary.BigEndian.Uint64(data[i*entryBytes:]) >= id })
	if at+entryBytes <= len(data) {
		if found, c := decodeEntry(data[at:]); found == id {
			return c
		}
	}
	return confirmation{}
}

// confirm adds confirmations to a slot's record, and drops the nodes that are not among its members any more.
func confirm(ctx context.Context, store persistence.Store, slot int, fresh map[uint64]confirmation, members map[uint64]bool) error {
	return persistence.NewSetting(store, slotKeys[slot]).Update(ctx, func(current []byte) []byte {
		all := map[uint64]confirmation{}
		for ; len(current) >= entryBytes; current = current[entryBytes:] {
			if id, c := decodeEntry(current); members[id] {
				all[id] = c
			}
		}
		maps.Copy(all, fresh)
		next := make([]byte, 0, len(all)*entryBytes)
		for _, id := range slices.Sorted(maps.Keys(all))[:min(len(all), maxEntries)] {
			next = binary.BigEndian.AppendUint64(next, id)
			next = binary.BigEndian.AppendUint32(next, uint32(all[id].at.Unix()))
			next = binary.BigEndian.AppendUint32(next, all[id].settings)
		}
		return next
	})
}
