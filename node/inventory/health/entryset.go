// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"encoding/binary"
	"slices"
)

const (
	maxDigests = 256 // of one log
	digestSize = 4   // bytes
)

// EntrySet remembers the entries of a log in at most a kilobyte, so that a new one is found wherever it sorts.
type EntrySet struct {
	Digests []byte `json:",omitzero"` // of the entries that have arrived last, in that order
	// Older counts the entries that have no room, and From and To are the range of their times.
	Older    int   `json:",omitzero"`
	From, To int64 `json:",omitzero"`
}

// Print identifies an entry of a log. Equal entries may occur several times.
type Print struct {
	Digest uint32 // of its content
	At     int64  // its time by the BMC's clock, which may be wrong
}

// Next compares the set with the present entries, which are oldest first as far as that is known. It returns the indexes of those that
// were not there before, in ascending order, and the set that has them all.
func (s EntrySet) Next(present []Print) (fresh []int, next EntrySet) {
	unmatched := map[uint32][]int{}
	for i, p := range present {
		unmatched[p.Digest] = append(unmatched[p.Digest], i)
	}
	// Of equal entries the last ones are matched, because the first ones may be among the older.
	var known, older []int
	matched := make([]bool, len(present))
	for rest := s.Digests; len(rest) >= digestSize; rest = rest[digestSize:] {
		digest := binary.BigEndian.Uint32(rest)
		if equal := unmatched[digest]; len(equal) > 0 {
			i := equal[len(equal)-1]
			unmatched[digest], known, matched[i] = equal[:len(equal)-1], append(known, i), true
		}
	}
	// An entry without a digest is old if its time fits, but only as many as there were.
	for i, p := range present {
		inRange := s.From <= p.At && p.At <= s.To
		switch {
		case matched[i]:
		case inRange && len(older) < s.Older:
			older = append(older, i)
		default:
			fresh = append(fresh, i)
		}
	}
	return fresh, setOf(present, slices.Concat(older, known, fresh))
}

// setOf keeps digests by the order of arrival and not by time, so that an entry with a wrong time does not widen the range at once.
func setOf(present []Print, byArrival []int) (s EntrySet) {
	s.Older = max(0, len(byArrival)-maxDigests)
	for place, i := range byArrival {
		switch p := present[i]; {
		case place >= s.Older:
			s.Digests = binary.BigEndian.AppendUint32(s.Digests, p.Digest)
		case place == 0:
			s.From, s.To = p.At, p.At
		default:
			s.From, s.To = min(s.From, p.At), max(s.To, p.At)
		}
	}
	return s
}
