// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"github.com/cespare/xxhash/v2"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/fact"
	"ferrite/persistence/storage"
)

// Digest is the sum of the hashes of a state's pairs (L8). An entry subtracts what it replaces and adds what it writes, so the digest is
// known at every revision without reading the state, and is the same on all members.
//
// It covers the values of records and the headers of large values. Of the other pairs it covers the keys: a piece's key is derived from its
// content, and a copy masks secrets in the events of older versions.
type Digest struct {
	Pairs int64
	Sum   uint64
	// Loaded is the part of Sum that a start can check without reading more than it has to. It does not count between members, whose
	// versions may keep different kinds in memory.
	Loaded uint64 `json:"-"`
}

func (d *Digest) add(o Digest) { *d = Digest{d.Pairs + o.Pairs, d.Sum + o.Sum, d.Loaded + o.Loaded} }

func (d *Digest) sub(o Digest) { *d = Digest{d.Pairs - o.Pairs, d.Sum - o.Sum, d.Loaded - o.Loaded} }

// Shared returns the part that members compare.
func (d Digest) Shared() Digest { return Digest{Pairs: d.Pairs, Sum: d.Sum} }

func (d Digest) String() string { return fmt.Sprintf("%016x over %d entries", d.Sum, d.Pairs) }

// DigestAt is the digest of the state at a revision.
type DigestAt struct {
	Rev node.Rev
	Digest
}

func pairHash(key, value []byte) uint64 {
	var h xxhash.Digest
	h.ResetWithSeed(uint64(len(key)))
	_, _ = h.Write(key) // a hash never fails
	_, _ = h.Write(value)
	return h.Sum64()
}

// recordDigest is the share of a record whose pair has that hash.
func recordDigest(k persistence.Key, hash uint64) Digest {
	if k.Kind.Info().OnDisk {
		return Digest{1, hash, pairHash(RecordKey(k), nil)}
	}
	return Digest{1, hash, hash}
}

func (r *Stored) digest() Digest { return recordDigest(r.Key, r.hash) }

func eventDigest(key []byte) Digest {
	hash := pairHash(key, nil)
	return Digest{1, hash, hash}
}

// largeDigest is the share of all pairs of a large value.
func largeDigest(id string, h LargeHead) (d Digest) {
	if h.Users+h.Holds == 0 {
		return d
	}
	d = Digest{Pairs: 1, Sum: pairHash(LargeKey(id), h.Encode())}
	if h.Holds > 0 {
		d.add(Digest{Pairs: 1, Sum: pairHash(heldKey(id), nil)})
	}
	for i := range h.Have {
		d.add(Digest{Pairs: 1, Sum: pairHash(PieceKey(id, i), nil)})
	}
	return d
}

// DigestKey is the setting that keeps the digest beside the applied revision. The state machine writes it, and it is in no log entry and not
// in memory. To older versions it is an ordinary setting, which they copy and leave stale.
var DigestKey = fact.Digest.Key()

// DigestCheckKey is the setting whose write makes every member measure its state at that revision.
var DigestCheckKey = fact.DigestCheck.Key()

var digestPair = RecordKey(DigestKey)

// digestFormat is the first byte of the setting's value. A digest of another format is computed again.
const digestFormat = 1

func markApplied(tx storage.Tx, rev node.Rev) error {
	return tx.Set([]byte{KeyApplied}, binary.BigEndian.AppendUint64(nil, uint64(rev)))
}

// MarkComplete writes the applied revision and the digest that belongs to it.
func MarkComplete(tx storage.Tx, at DigestAt) error {
	if err := markApplied(tx, at.Rev); err != nil || at.Rev == 0 {
		return err
	}
	return tx.Set(digestPair, encodeDigest(at))
}

// encodeDigest returns the setting's record.
func encodeDigest(at DigestAt) []byte {
	value := append(storedValue{}.appendHead(make([]byte, 0, 34)), digestFormat)
	for _, n := range [...]uint64{uint64(at.Rev), uint64(at.Pairs), at.Sum, at.Loaded} {
		value = binary.BigEndian.AppendUint64(value, n)
	}
	return (&Stored{Rev: at.Rev, Created: at.Rev}).Encode(value)
}

// decodeDigest reads the setting's record; the zero value = there is none of this format.
func decodeDigest(record []byte) DigestAt {
	_, data, err := DecodeRecord(DigestKey, record)
	if err != nil {
		return DigestAt{}
	}
	value, err := parseValue(DigestKey, data)
	r := &Reader{Rest: value.body}
	if err != nil || value.hasRefs || r.byte() != digestFormat {
		return DigestAt{}
	}
	at := DigestAt{node.Rev(r.Uint64()), Digest{int64(r.Uint64()), r.Uint64(), r.Uint64()}}
	if r.bad {
		return DigestAt{}
	}
	return at
}

// IsMark reports whether a key is one of those that MarkComplete writes.
func IsMark(key []byte) bool {
	return len(key) == 1 && key[0] == KeyApplied || bytes.Equal(key, digestPair)
}

// Measurement compares what a state holds with the digest that is kept in it. The zero value is ready for Add.
type Measurement struct {
	Found DigestAt // of the pairs, at the applied revision
	Kept  DigestAt // it is stale if its revision is an earlier one
}

// Add counts a pair. The value is used only if the digest covers it.
func (m *Measurement) Add(key, value []byte) {
	switch {
	case bytes.Equal(key, digestPair):
		m.Kept = decodeDigest(value)
	case IsMark(key):
		m.Found.Rev = node.Rev((&Reader{Rest: value}).Uint64())
	case len(key) > 1 && key[0] == KeyRecord:
		k, _ := ParseRecordKey(key) // it has the form
		m.Found.add(recordDigest(k, pairHash(key, value)))
	case len(key) > 0 && key[0] == KeyEvent:
		m.Found.add(eventDigest(key))
	case len(key) > 0 && key[0] == KeyLarge:
		m.Found.add(Digest{Pairs: 1, Sum: pairHash(key, value)})
	default:
		m.Found.add(Digest{Pairs: 1, Sum: pairHash(key, nil)})
	}
}

// Checked reports whether there was a digest to compare with. Older versions keep none.
func (m *Measurement) Checked() bool { return m.Kept.Rev > 0 && m.Kept.Rev >= m.Found.Rev }

// Err is a *Mismatch if the state is not what its digest says.
func (m *Measurement) Err() error {
	if m.Checked() && m.Found != m.Kept {
		return &Mismatch{*m}
	}
	return nil
}

// Mismatch says that a state does not match its digest. Either the state is damaged, or the digest was not kept correctly.
type Mismatch struct{ Measurement }

func (e *Mismatch) Error() string {
	switch missing := e.Kept.Pairs - e.Found.Pairs; {
	case e.Kept.Rev > e.Found.Rev:
		return fmt.Sprintf("the data is of revision %d, but its digest is of revision %d", e.Found.Rev, e.Kept.Rev)
	case missing > 0:
		return fmt.Sprintf("the data of revision %d does not match its digest: %d of %d stored entries are missing", e.Found.Rev, missing, e.Kept.Pairs)
	default:
		return fmt.Sprintf("the data of revision %d does not match its digest: found %v, wanted %v", e.Found.Rev, e.Found.Digest, e.Kept.Digest)
	}
}

// Measure reads the pairs of a view. pace gets the size of each, and its error ends the reading.
func Measure(v storage.View, pace func(bytes int) error) (m Measurement, err error) {
	err = v.Scan(nil, nil, func(key []byte, value func() ([]byte, error)) (_ bool, err error) {
		var data []byte
		if key[0] != KeyPiece && key[0] != KeyEvent {
			if data, err = value(); err != nil {
				return false, err
			}
		}
		m.Add(key, data)
		return true, pace(len(key) + len(data))
	})
	return m, err
}
