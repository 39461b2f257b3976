// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"ferrite/internal/sched/fair"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/storage"
)

// The first byte of a log entry is its format (L1). Each entry gets the lowest that can express it, so that older versions read it.
const (
	entryVersionTx     = 1
	entryVersionReseal = 2 // it seals records again and changes nothing else
	entryVersionLarge  = 3 // it brings large values or refers to them; a byte for Reseal and the operations follow the format
	entryVersion       = entryVersionLarge
)

// Limits of one entry. They keep it within what one badger transaction holds.
const (
	MaxEntry = 512 << 10
	reserve  = 60 << 10 // beyond MaxEntry, for Tx.Reserve; leaders of all versions take frames of MaxEntry and 64 KB
	maxParts = 1024
	maxTrim  = 4096
	maxID    = 4096 // bytes; badger takes keys up to 65,000
)

// txid names a transaction for ever (L2).
type txid [16]byte

// Entry is a decoded log entry. Byte slices point into the log's bytes.
type Entry struct {
	id     txid
	at     int64 // proposer's clock, Unix nanoseconds: apply has no clock of its own (L4)
	Conds  []persistence.Cond
	Dels   []persistence.Key
	prefix []persistence.Key
	Puts   []EntryPut
	events []persistence.Event
	Trim   *Trim
	Reseal bool // the same values under another key: see applying.reseal
	large  []largeOp

	Ahead []*Entry  // only the proposer has these: they bring large values that do not fit into this entry
	Line  fair.Line // only the proposer has it

	Unhurried bool // see Tx; only the proposer has it

	reserve bool // it may use the reserve; only its proposer knows
}

// EntryPut is a record that an entry writes.
type EntryPut struct {
	Key  persistence.Key
	uniq []string
	Data []byte // encoded value
	// value is what data decodes to; nil = not decoded yet. Only the proposer has it in advance.
	value any
}

// Trim deletes the outbox up to and including (rev, index), at most maxTrim events of it.
type Trim struct {
	rev     node.Rev
	index   uint32
	Dropped bool // beyond the bounds, not published
}

var errDamaged = errors.New("the log entry is damaged")

func (e *Entry) parts() int {
	n := len(e.Conds) + len(e.Dels) + len(e.prefix) + len(e.Puts) + len(e.events) + len(e.large)
	for _, p := range e.Puts {
		n += len(p.uniq)
	}
	return n
}

// cost is an upper bound of the entry's size in a storage transaction.
func (e *Entry) cost(encoded int) int {
	n := encoded + 2*storage.KeyCost*e.parts()
	if e.Trim != nil {
		n += maxTrim * (storage.KeyCost + eventKeySize)
	}
	return n
}

// Stamp gives an entry the id of a new transaction, and its proposer's time.
func (e *Entry) Stamp(now time.Time) error {
	e.at = now.UnixNano()
	_, err := rand.Read(e.id[:])
	return err
}

// Pack encodes an entry for the log and refuses an oversized one.
func (e *Entry) Pack() ([]byte, error) {
	data := e.Encode()
	if len(data) > e.limit() {
		return nil, tooBig(len(data), e.Puts)
	}
	return data, nil
}

// limit is the number of bytes that the entry may take. A record that has used the reserve needs it again when it is resealed.
func (e *Entry) limit() int {
	if e.reserve || e.Reseal {
		return MaxEntry + reserve
	}
	return MaxEntry
}

// Encode gives the bytes that enter the log.
func (e *Entry) Encode() []byte {
	size := 64
	for _, p := range e.Puts {
		size += len(p.Data) + 128
	}
	for _, v := range e.events {
		size += len(v.Body) + len(v.Subject) + 64
	}
	for _, o := range e.large {
		size += len(o.data) + opSize
	}
	b := e.appendFormat(make([]byte, 0, size))
	b = append(b, e.id[:]...)
	b = binary.BigEndian.AppendUint64(b, uint64(e.at))
	b = binary.AppendUvarint(b, uint64(len(e.Conds)))
	for _, c := range e.Conds {
		b = AppendKey(b, c.Key)
		b = binary.AppendUvarint(b, uint64(c.Rev))
	}
	b = appendKeys(b, e.Dels)
	b = appendKeys(b, e.prefix)
	b = binary.AppendUvarint(b, uint64(len(e.Puts)))
	for _, p := range e.Puts {
		b = AppendKey(b, p.Key)
		b = appendStrings(b, p.uniq)
		b = appendBytes(b, p.Data)
	}
	b = binary.AppendUvarint(b, uint64(len(e.events)))
	for _, v := range e.events {
		b = AppendString(b, v.Subject)
		b = AppendString(b, v.Node)
		b = appendBytes(b, v.Body)
	}
	if e.Trim == nil {
		return append(b, 0)
	}
	b = append(b, 1)
	if e.Trim.Dropped {
		b[len(b)-1] = 2
	}
	b = binary.AppendUvarint(b, uint64(e.Trim.rev))
	return binary.AppendUvarint(b, uint64(e.Trim.index))
}

func (e *Entry) appendFormat(b []byte) []byte {
	large := len(e.large) > 0 || slices.ContainsFunc(e.Puts, func(p EntryPut) bool { return hasRefs(p.Key, p.Data) })
	switch {
	case large && e.Reseal:
		return appendLargeOps(append(b, entryVersionLarge, 1), e.large)
	case large:
		return appendLargeOps(append(b, entryVersionLarge, 0), e.large)
	case e.Reseal:
		return append(b, entryVersionReseal)
	}
	return append(b, entryVersionTx)
}

// DecodeEntry decodes an entry. An error wraps datadir.ErrNewer when a newer ferrite wrote it.
func DecodeEntry(b []byte) (*Entry, error) {
	if len(b) == 0 {
		return nil, errDamaged
	}
	if b[0] > entryVersion {
		return nil, fmt.Errorf("log entry of format %d, this one knows up to %d: %w", b[0], entryVersion, datadir.ErrNewer)
	}
	r := &Reader{Rest: b[1:]}
	e := &Entry{Reseal: b[0] == entryVersionReseal}
	if b[0] == entryVersionLarge {
		e.Reseal, e.large = r.byte() == 1, r.largeOps()
	}
	copy(e.id[:], r.take(len(e.id)))
	e.at = int64(r.Uint64())
	for range r.count() {
		e.Conds = append(e.Conds, persistence.Cond{Key: r.Key(), Rev: node.Rev(r.Uvarint())})
	}
	e.Dels = r.keys()
	e.prefix = r.keys()
	puts := r.count()
	e.Puts = slices.Grow(e.Puts, min(puts, maxParts))
	for range puts {
		e.Puts = append(e.Puts, EntryPut{Key: r.Key(), uniq: r.strings(), Data: r.bytes()})
	}
	for range r.count() {
		e.events = append(e.events, persistence.Event{Subject: r.String(), Node: r.String(), Body: r.bytes()})
	}
	if how := r.byte(); how != 0 {
		e.Trim = &Trim{rev: node.Rev(r.Uvarint()), index: uint32(r.Uvarint()), Dropped: how == 2}
	}
	if r.bad || len(r.Rest) != 0 {
		return nil, errDamaged
	}
	return e, nil
}

func appendBytes(b, v []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(v))), v...)
}

// AppendString appends a length-prefixed string.
func AppendString(b []byte, v string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(v))), v...)
}

// AppendKey appends a record's key.
func AppendKey(b []byte, k persistence.Key) []byte {
	kind, prefix := storedKind(k.Kind)
	b = append(b, byte(kind))
	b = binary.AppendUvarint(b, uint64(len(prefix)+len(k.ID)))
	b = append(b, prefix...)
	return append(b, k.ID...)
}

func appendKeys(b []byte, keys []persistence.Key) []byte {
	b = binary.AppendUvarint(b, uint64(len(keys)))
	for _, k := range keys {
		b = AppendKey(b, k)
	}
	return b
}

func appendStrings(b []byte, list []string) []byte {
	b = binary.AppendUvarint(b, uint64(len(list)))
	for _, s := range list {
		b = AppendString(b, s)
	}
	return b
}

// Reader decodes values from b. The first failure sets bad, and all later values are zero.
type Reader struct {
	Rest []byte
	bad  bool
}

func (r *Reader) take(n int) []byte {
	if r.bad || n < 0 || n > len(r.Rest) {
		r.bad = true
		return nil
	}
	v := r.Rest[:n:n]
	r.Rest = r.Rest[n:]
	return v
}

func (r *Reader) byte() byte {
	if v := r.take(1); v != nil {
		return v[0]
	}
	return 0
}

// Uint64 reads eight bytes.
func (r *Reader) Uint64() uint64 {
	if v := r.take(8); v != nil {
		return binary.BigEndian.Uint64(v)
	}
	return 0
}

// Uvarint reads a variable-length integer.
func (r *Reader) Uvarint() uint64 {
	v, n := binary.Uvarint(r.Rest)
	if r.bad || n <= 0 {
		r.bad = true
		return 0
	}
	r.Rest = r.Rest[n:]
	return v
}

// count reads a list's length; each element takes a byte at least, so a damaged length cannot ask for much memory.
func (r *Reader) count() int {
	n := r.Uvarint()
	if n > uint64(len(r.Rest)) {
		r.bad = true
		return 0
	}
	return int(n)
}

func (r *Reader) bytes() []byte  { return r.take(r.count()) }
func (r *Reader) String() string { return string(r.bytes()) }

// Key reads a record's key.
func (r *Reader) Key() persistence.Key {
	return keyFrom(persistence.Key{Kind: persistence.Kind(r.byte()), ID: r.String()})
}

func (r *Reader) keys() []persistence.Key {
	var out []persistence.Key
	for range r.count() {
		out = append(out, r.Key())
	}
	return out
}

func (r *Reader) strings() []string {
	var out []string
	for range r.count() {
		out = append(out, r.String())
	}
	return out
}
