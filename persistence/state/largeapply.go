// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"encoding/binary"
	"errors"
	"fmt"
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
		if o.op < opHold || o.op > opExpire || len(o.id) != seal.LargeIDLen || o.pieces > maxPieces || o.op == opHold && o.pieces == 0 ||
			o.op == opPiece && (o.index >= o.pieces || len(o.data) == 0) {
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
	rev    node.Rev // of the state before the entry
	heads  map[string]*LargeHead
	before Digest    // of these values, as they are stored
	pieces []largeOp // new ones
}

func (a *applying) ledger() *ledger { return &ledger{from: a.tx, rev: a.done} }

func (l *ledger) head(id string) (*LargeHead, error) {
	if h := l.heads[id]; h != nil {
		return h, nil
	}
	h, err := largeHead(l.from, id)
	if l.heads == nil {
		l.heads = map[string]*LargeHead{}
	}
	l.heads[id] = &h
	l.before.add(largeDigest(id, h))
	return &h, err
}

// missing refuses an entry that needs a large value, or a piece of one, that is not stored. It is a conflict: a proposer that has the
// content tries again, and then sends it. A follower first waits for the revision, so that it sees that the value is missing.
func (l *ledger) missing(id string) error {
	return &persistence.Conflict{Cur: persistence.Record{Key: persistence.Key{Kind: persistence.KindSetting, ID: "large/" + id}, Rev: l.rev}}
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
			return l.missing(o.id), nil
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
			return l.missing(ref.ID), nil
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

// keys counts the keys that write changes, without the pieces that the entry brings.
func (l *ledger) keys() (n int) {
	for _, h := range l.heads {
		n += 2
		if h.Users+h.Holds == 0 {
			n += h.Have
		}
	}
	return n
}

// cost is an upper bound of what these keys take of a storage transaction.
func (l *ledger) cost() int { return l.keys() * (storage.KeyCost + 2*seal.LargeIDLen) }

// The keys of large values that one entry may change, and the bytes that each counts for. All members must agree on these limits (L4).
// They allow the five longest values that a node can have.
const (
	maxLargeKeys  = 2048
	largeKeyBytes = 64
)

// fits refuses an entry whose large values do not fit into one storage transaction with its other parts, each of which takes up to 1 KiB
// there. The proposer cannot know which values an entry frees, and a transaction that is too large would stop every member.
func (l *ledger) fits(e *Entry, size int) (refused error) {
	room := min(maxLargeKeys, max(MaxEntry+reserve-min(size, e.parts()<<10), 0)/largeKeyBytes)
	if keys := l.keys(); keys > room {
		return fmt.Errorf("%w: it changes %d pieces and headers of large values, wanted at most %d", persistence.ErrTooBig, keys, room)
	}
	return nil
}

// releaseHolds ends the holds that a refused entry would have ended, so that what went ahead of it does not stay until they expire.
func (a *applying) releaseHolds(e *Entry) error {
	only := &Entry{large: slices.DeleteFunc(slices.Clone(e.large), func(o largeOp) bool { return o.op != opRelease })}
	large := a.ledger()
	if _, err := large.run(only); err != nil || len(only.large) == 0 || large.keys() > maxLargeKeys {
		return err
	}
	if err := a.makeRoom(large.cost()); err != nil {
		return err
	}
	if err := large.write(a); err != nil {
		return a.failed(err)
	}
	return nil
}

// write stores the changes, and deletes the values that nobody uses or holds.
func (l *ledger) write(a *applying) (err error) {
	if l.heads == nil {
		return nil
	}
	tx := a.tx
	a.digest.sub(l.before)
	for _, o := range l.pieces {
		if h := l.heads[o.id]; h.Users+h.Holds > 0 {
			err = errors.Join(err, tx.Set(PieceKey(o.id, o.index), o.data))
		}
	}
	for _, id := range slices.Sorted(maps.Keys(l.heads)) {
		h := l.heads[id]
		a.digest.add(largeDigest(id, *h))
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
