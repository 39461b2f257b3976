// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
)

// recordVersion is the format of a stored record's header (L1).
const recordVersion = 1

// Keys of the state machine's storage.
const (
	KeyRecord  = 'r' // r kind id -> record
	KeyEvent   = 'o' // o rev8 index4 seconds4 size4 -> event
	KeyApplied = 'a' // a -> rev8: the newest entry whose effects are all here
)

// Stored is a record as it is stored: header and encoded value.
type Stored struct {
	Key     persistence.Key
	Rev     node.Rev
	Created node.Rev
	born    txid // the transaction that created it (L2)
	last    txid // the transaction that wrote it last (L2)
	Uniq    []string
	Value   any    // decoded; nil for kinds on disk only. The index packs a port: see value
	size    int32  // encoded bytes
	weight  int32  // as the tally has counted it; 0 = it has not
	hash    uint64 // of its pair in the storage, for the digest
}

// record is what callers see of it.
func (r *Stored) record() persistence.Record {
	return persistence.Record{Key: r.Key, Rev: r.Rev, Created: r.Created, Value: r.value()}
}

// value returns the value in the type of its kind.
func (r *Stored) value() any {
	if p, ok := r.Value.(*packedPort); ok {
		return p.unpack(r)
	}
	return r.Value
}

// RecordKey is a record's key in the storage.
func RecordKey(k persistence.Key) []byte {
	kind, prefix := storedKind(k.Kind)
	b := make([]byte, 0, 2+len(prefix)+len(k.ID))
	b = append(b, KeyRecord, byte(kind))
	b = append(b, prefix...)
	return append(b, k.ID...)
}

// ParseRecordKey is RecordKey's inverse.
func ParseRecordKey(b []byte) (persistence.Key, error) {
	if len(b) < 2 || b[0] != KeyRecord {
		return persistence.Key{}, errors.New("the record's key is damaged")
	}
	return keyFrom(persistence.Key{Kind: persistence.Kind(b[1]), ID: string(b[2:])}), nil
}

// Encode puts the header before an encoded value.
func (r *Stored) Encode(value []byte) []byte {
	size := 64 + len(value)
	for _, u := range r.Uniq {
		size += len(u) + 2
	}
	b := make([]byte, 0, size)
	b = append(b, recordVersion)
	b = binary.BigEndian.AppendUint64(b, uint64(r.Rev))
	b = binary.BigEndian.AppendUint64(b, uint64(r.Created))
	b = append(b, r.born[:]...)
	b = append(b, r.last[:]...)
	b = appendStrings(b, r.Uniq)
	return append(b, value...)
}

// DecodeRecord reads a header; the rest is the encoded value.
func DecodeRecord(k persistence.Key, b []byte) (*Stored, []byte, error) {
	if len(b) == 0 || b[0] > recordVersion {
		return nil, nil, fmt.Errorf("record %d/%s: header of an unknown format: %w", k.Kind, k.ID, datadir.ErrNewer)
	}
	r := &Reader{Rest: b[1:]}
	out := &Stored{Key: k, Rev: node.Rev(r.Uint64()), Created: node.Rev(r.Uint64()), size: int32(len(b))}
	copy(out.born[:], r.take(len(out.born)))
	copy(out.last[:], r.take(len(out.last)))
	out.Uniq = r.strings()
	if r.bad {
		return nil, nil, fmt.Errorf("record %d/%s: the header is damaged", k.Kind, k.ID)
	}
	return out, r.Rest, nil
}

// EventKey is an event in the outbox without its body; the key on disk holds all of it.
type EventKey struct {
	Rev   node.Rev
	Index uint32
	at    uint32 // Unix seconds of the proposer
	size  uint32 // bytes
}

const eventKeySize = 1 + 8 + 4 + 4 + 4

func (q EventKey) key() []byte {
	b := make([]byte, 0, eventKeySize)
	b = append(b, KeyEvent)
	b = binary.BigEndian.AppendUint64(b, uint64(q.Rev))
	b = binary.BigEndian.AppendUint32(b, q.Index)
	b = binary.BigEndian.AppendUint32(b, q.at)
	return binary.BigEndian.AppendUint32(b, q.size)
}

// ParseEventKey reads the key of an event in the outbox.
func ParseEventKey(b []byte) (EventKey, error) {
	if len(b) != eventKeySize {
		return EventKey{}, errors.New("the outbox key is damaged")
	}
	return EventKey{
		Rev:   node.Rev(binary.BigEndian.Uint64(b[1:])),
		Index: binary.BigEndian.Uint32(b[9:]),
		at:    binary.BigEndian.Uint32(b[13:]),
		size:  binary.BigEndian.Uint32(b[17:]),
	}, nil
}

// Reached reports whether the event lies at or before (rev, index).
func (q EventKey) Reached(rev node.Rev, index uint32) bool {
	return q.Rev < rev || q.Rev == rev && q.Index <= index
}

func encodeEvent(v persistence.Event) []byte {
	b := make([]byte, 0, 8+len(v.Subject)+len(v.Node)+len(v.Body))
	b = append(b, recordVersion)
	b = AppendString(b, v.Subject)
	b = AppendString(b, v.Node)
	return append(b, v.Body...)
}

// DecodeEvent reads an event of the outbox. It masks the secrets that older versions left in. The body shares the bytes of b.
func DecodeEvent(b []byte) (persistence.Event, error) {
	if len(b) == 0 || b[0] > recordVersion {
		return persistence.Event{}, fmt.Errorf("event of an unknown format: %w", datadir.ErrNewer)
	}
	r := &Reader{Rest: b[1:]}
	v := persistence.Event{Subject: r.String(), Node: r.String()}
	if r.bad {
		return persistence.Event{}, errors.New("the event is damaged")
	}
	v.Body = slices.Clip(maskEvent(r.Rest))
	return v, nil
}

// EncodeCursor is a cursor's value: rev8 index4.
func EncodeCursor(rev node.Rev, index uint32) []byte {
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(nil, uint64(rev)), index)
}

func decodeCursor(v any) (node.Rev, uint32) {
	b, _ := v.([]byte)
	if len(b) != 12 {
		return 0, 0
	}
	return node.Rev(binary.BigEndian.Uint64(b)), binary.BigEndian.Uint32(b[8:])
}
