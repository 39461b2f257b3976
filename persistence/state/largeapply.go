// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"encoding/binary"
	"errors"
	"maps"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/seal"
	"ferrite/persistence/storage"
)

// largeOp is what an entry does to a large value, apart from the references in its records.
type largeOp struct {
	op     byte
	id     string
	pieces int    // opHold, opPiece: of the whole value
	index  int    // opPiece
	data   []byte // opPiece
}

// The numbers are in the log.
const (
	opHold    = 1 // keeps the value although no record uses it
	opPiece   = 2 // adds the next piece; one that is stored already is ignored
	opRelease = 3 // ends one hold
	opExpire  = 4 // ends all holds if the last one is older than holdTime
)

func appendLargeOps(b []byte, ops []largeOp) []byte {
	b = binary.AppendUvarint(b, uint64(len(ops)))
	for _, o := range ops {
		b = AppendString(append(b, o.op), o.id)
		b = binary.AppendUvarint(b, uint64(o.pieces))
		b = binary.AppendUvarint(b, uint64(o.index))
		b = appendBytes(b, o.data)
	}
	return b
}

func (r *Reader) largeOps() (ops []largeOp) {
	for range r.count() {
		o := largeOp{op: r.byte(), id: r.String(), pieces: int(min(r.Uvarint(), maxPieces+1)), index: int(min(r.Uvarint(), maxPieces)), data: r.bytes()}
		if o.op < opHold || o.op > opExpire || len(o.id) != seal.LargeIDLen || o.pieces > maxPieces || o.op == opPiece && (o.index >= o.pieces || len(o.data) == 0) {
			r.bad = true
			return nil
		}
		ops = append(ops, o)
	}
	return ops
}

// ledger collects what one entry changes in the large values. It writes nothing before write, so the entry may still be refused.
type ledger struct {
	from   getter
	heads  map[string]*LargeHead
	pieces []largeOp // new ones
}

func (l *ledger) head(id string) (*LargeHead, error) {
	if h := l.heads[id]; h != nil {
		return h, nil
	}
	h, err := largeHead(l.from, id)
	if l.heads == nil {
		l.heads = map[string]*LargeHead{}
	}
	l.heads[id] = &h
	return &h, err
}

// largeMissing refuses an entry that needs a large value, or a piece of one, that is not stored. It is a conflict: a proposer that has the
// content tries again, and then sends it.
func largeMissing(id string) error {
	return &persistence.Conflict{Cur: persistence.Record{Key: persistence.Key{Kind: persistence.KindSetting, ID: "large/" + id}}}
}

// run notes the operations of an entry.
func (l *ledger) run(e *Entry) (refused, err error) {
	now := e.at / int64(time.Second)
	for _, o := range e.large {
		h, err := l.head(o.id)
		if err != nil {
			return nil, err
		}
		if h.Pieces == 0 {
			h.Pieces = o.pieces
		}
		switch {
		case o.op == opHold:
			h.Holds, h.HeldAt = h.Holds+1, max(h.HeldAt, now)
		case o.op == opRelease:
			h.Holds = max(h.Holds-1, 0)
		case o.op == opExpire && h.expired(now):
			h.Holds = 0
		case o.op == opPiece && (o.index > h.Have || o.pieces != h.Pieces):
			return largeMissing(o.id), nil
		case o.op == opPiece && o.index == h.Have:
			h.Have, h.HeldAt = h.Have+1, max(h.HeldAt, now)
			l.pieces = append(l.pieces, o)
		}
	}
	return nil, nil
}

func (h LargeHead) expired(now int64) bool { return now-h.HeldAt >= int64(holdTime/time.Second) }

// replace notes that a record goes from one value to another; nil stands for none. It changes no count if it refuses.
func (l *ledger) replace(k persistence.Kind, before, after any) (refused, err error) {
	was, now := LargeRefs(k, before), LargeRefs(k, after)
	if slices.EqualFunc(was, now, func(a, b node.Large) bool { return a.ID == b.ID }) {
		return nil, nil
	}
	for i, ref := range slices.Concat(now, was) {
		h, err := l.head(ref.ID)
		if err != nil {
			return nil, err
		}
		if i < len(now) && !h.Complete() {
			return largeMissing(ref.ID), nil
		}
	}
	for _, ref := range now {
		l.heads[ref.ID].Users++
	}
	for _, ref := range was {
		l.heads[ref.ID].Users = max(l.heads[ref.ID].Users-1, 0)
	}
	return nil, nil
}

// count notes the operations of an entry and the references that its plan adds and removes.
func (l *ledger) count(e *Entry, p *plan) (refused, err error) {
	refused, err = l.run(e)
	for i := 0; i < len(p.gone) && refused == nil && err == nil; i++ {
		refused, err = l.replace(p.gone[i].Key.Kind, p.gone[i].Value, nil)
	}
	for i := 0; i < len(p.puts) && refused == nil && err == nil; i++ {
		var before any
		if old := p.puts[i].old; old != nil {
			before = old.Value
		}
		refused, err = l.replace(p.puts[i].rec.Key.Kind, before, p.puts[i].rec.Value)
	}
	return refused, err
}

// cost is an upper bound of what write takes of a storage transaction, without the pieces that the entry brings.
func (l *ledger) cost() (n int) {
	for _, h := range l.heads {
		keys := 2
		if h.Users+h.Holds == 0 {
			keys += h.Have
		}
		n += keys * (storage.KeyCost + 2*seal.LargeIDLen)
	}
	return n
}

// write stores the changes, and deletes the values that nobody uses or holds.
func (l *ledger) write(tx storage.Tx) (err error) {
	if l.heads == nil {
		return nil
	}
	for _, o := range l.pieces {
		if h := l.heads[o.id]; h.Users+h.Holds > 0 {
			err = errors.Join(err, tx.Set(PieceKey(o.id, o.index), o.data))
		}
	}
	for _, id := range slices.Sorted(maps.Keys(l.heads)) {
		h := l.heads[id]
		if h.Holds > 0 {
			err = errors.Join(err, tx.Set(heldKey(id), []byte{1}))
		} else {
			err = errors.Join(err, tx.Del(heldKey(id)))
		}
		if h.Users+h.Holds > 0 {
			err = errors.Join(err, tx.Set(LargeKey(id), h.Encode()))
			continue
		}
		err = errors.Join(err, tx.Del(LargeKey(id)))
		for i := range h.Have {
			err = errors.Join(err, tx.Del(PieceKey(id, i)))
		}
	}
	return err
}
