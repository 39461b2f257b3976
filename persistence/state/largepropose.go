// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"time"

	"ferrite/internal/text/jsontext"
	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/seal"
)

// packed is a large value that is ready for the log.
type packed struct {
	ref  node.Large
	data []byte
}

func (p packed) pieces() int { return (len(p.data) + pieceSize - 1) / pieceSize }

func (p packed) op(op byte) largeOp { return largeOp{op: op, id: p.ref.ID, pieces: p.pieces()} }

func (p packed) piece(index int) largeOp {
	o := p.op(opPiece)
	o.index, o.data = index, p.data[index*pieceSize:min((index+1)*pieceSize, len(p.data))]
	return o
}

// marshalLarge is json.Marshal, which would hold three copies of a config drive of many megabytes.
func marshalLarge(v any) ([]byte, error) {
	if text, ok := v.(string); ok && len(text) > MaxEntry {
		return jsontext.Append(make([]byte, 0, len(text)+len(text)/32), text), nil // with room for escaped line breaks
	}

	scratch := largeScratches.Get().(*largeScratch)
	defer largeScratches.Put(scratch)
	text, err := jsonvalue.Append(scratch[:0], v)
	if len(text) <= len(scratch) {
		text = bytes.Clone(text)
	}
	return text, err
}

// largeScratch holds a usual inventory until its length is known.
type largeScratch [256 << 10]byte

var largeScratches = sync.Pool{New: func() any { return new(largeScratch) }}

// tooDeep reports whether valid JSON is nested deeper than the decoder follows. Counting spares most texts the parsing.
func tooDeep(text []byte) bool {
	const decodersDepth = 10_000
	brackets := bytes.Count(text, []byte("{")) + bytes.Count(text, []byte("["))
	return brackets >= decodersDepth && !json.Valid(text)
}

// pack packs values, unless they have fewer than least bytes together.
func (c *Codec) pack(least int, values ...any) ([]packed, error) {
	texts, size := make([][]byte, len(values)), 0
	for i, v := range values {
		var err error
		if texts[i], err = marshalLarge(v); err != nil {
			return nil, err
		}
		size += len(texts[i])
	}
	if size < least {
		return nil, nil
	}
	all := make([]packed, len(texts))
	for i, text := range texts {
		if len(text) > seal.MaxLarge {
			return nil, fmt.Errorf("%w: a value takes %d MiB, wanted at most %d MiB", persistence.ErrTooBig, len(text)>>20, seal.MaxLarge>>20)
		}
		if _, flat := values[i].(string); !flat && tooDeep(text) {
			return nil, persistence.ErrUnreadable
		}
		var err error
		if all[i].ref, all[i].data, err = c.Ring.Pack(text); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// split replaces the large parts of a value with references. It returns nil if there are none.
func (c *Codec) split(k persistence.Key, v any) (rest any, all []packed, err error) {
	of := partsOf[k.Kind]
	if of == nil || reflect.TypeOf(v) != k.Kind.Info().Value || reflect.ValueOf(v).IsNil() { // Encode reports a wrong type
		return nil, nil, nil
	}
	rest, err = of.split(v, func(values ...any) (refs []node.Large, err error) {
		some, err := c.pack(persistence.MinLarge, values...)
		for _, p := range some {
			refs, all = append(refs, p.ref), append(all, p)
		}
		return refs, err
	})
	if err != nil {
		return nil, nil, fmt.Errorf("%s %s: %w", k.Kind.Info().Name, k.ID, err)
	}
	return rest, all, nil
}

// Prepare is Codec.Prepare for the formats that the log uses: with the new ones, it moves large parts out of the records. The caller
// proposes the entries of Ahead first, and need not wait for them.
func (r *Replica) Prepare(tx persistence.Tx) (*Entry, error) {
	var large []packed
	if r.NewFormats() {
		for i, p := range tx.Put {
			noted := r.withStoredSteps(p)
			if noted != nil {
				p.Value = noted
			}
			rest, some, err := r.Codec.split(p.Key, p.Value)
			if err != nil {
				return nil, err
			}
			if rest == nil && noted != nil {
				rest = noted
			}
			if rest == nil {
				continue
			}
			if large == nil {
				tx.Put = slices.Clone(tx.Put)
			}
			tx.Put[i].Value, large = rest, append(large, some...)
		}
	}
	e, err := r.writer().prepare(tx, r.Node)
	if err != nil {
		return nil, err
	}
	e.Line = tx.Line
	e.Unhurried = tx.Unhurried
	return e, r.carry(e, large)
}

// Check implements Store.
func (r *Replica) Check(tx persistence.Tx) error {
	e, err := r.Prepare(tx)
	if err != nil {
		return err
	}
	if err := e.Stamp(time.Now()); err != nil { // the stamp takes room too
		return err
	}
	_, err = e.Pack()
	return err
}

// opSize is more than an operation takes in an entry, without its data.
const opSize = 64

// carry adds the values that the replica lacks to an entry. Those that do not fit go ahead of it, and are held until it is applied.
func (r *Replica) carry(e *Entry, large []packed) error {
	if len(large) == 0 {
		return nil
	}
	room, seen := MaxEntry-len(e.Encode())-opSize*(len(large)+1), map[string]bool{}
	for _, p := range large {
		head, err := r.storedHead(p.ref.ID)
		if err != nil {
			return err
		}
		if head.Users > 0 || seen[p.ref.ID] {
			continue
		}
		seen[p.ref.ID] = true
		if size := len(p.data) + opSize*p.pieces(); size <= room {
			room -= size
			for i := range p.pieces() {
				e.large = append(e.large, p.piece(i))
			}
			continue
		}
		e.Ahead = append(e.Ahead, &Entry{large: []largeOp{p.op(opHold), p.piece(0)}})
		for i := 1; i < p.pieces(); i++ {
			e.Ahead = append(e.Ahead, &Entry{large: []largeOp{p.piece(i)}})
		}
		e.large = append(e.large, p.op(opRelease))
	}
	return nil
}

// StashWith implements Store's Stash, once the log uses the new formats. It proposes one piece at a time, so that other writes pass in
// between. The caller proposes release to end the hold; it is also set with an error, if there is a hold.
func (r *Replica) StashWith(ctx context.Context, v any, propose func(context.Context, *Entry) (node.Rev, error)) (ref node.Large, release *Entry, err error) {
	all, err := r.Codec.pack(0, v)
	if err != nil {
		return ref, nil, err
	}
	p := all[0]
	head, err := r.storedHead(p.ref.ID)
	if err != nil {
		return ref, nil, err
	}
	first := &Entry{large: []largeOp{p.op(opHold)}}
	if head.Have == 0 {
		first.large = append(first.large, p.piece(0))
	}
	if _, err := propose(ctx, first); err != nil {
		return ref, nil, err
	}
	release = &Entry{large: []largeOp{p.op(opRelease)}}
	next := len(first.large) - 1
	if next < p.pieces() { // the hold keeps the pieces that are there
		head, err = r.storedHead(p.ref.ID)
		next = max(next, head.Have)
	}
	for ; next < p.pieces() && err == nil; next++ {
		_, err = propose(ctx, &Entry{large: []largeOp{p.piece(next)}})
	}
	return p.ref, release, err
}

// expireAtOnce bounds the values that one entry deletes, so that the log accepts it.
const expireAtOnce = maxLargeKeys / (maxPieces + 2)

// ExpiredHolds returns an entry that ends holds whose proposers never released them, or nil if there are none.
func (r *Replica) ExpiredHolds(now time.Time) (*Entry, error) {
	view, done, err := r.View()
	if err != nil {
		return nil, err
	}
	defer done()
	var ops []largeOp
	err = view.Scan([]byte{KeyHeld}, nil, func(key []byte, _ func() ([]byte, error)) (bool, error) {
		id := string(key[1:])
		head, err := largeHead(view, id)
		if err == nil && head.expired(now.Unix()) {
			ops = append(ops, largeOp{op: opExpire, id: id})
		}
		return len(ops) < expireAtOnce, err
	})
	if err != nil || len(ops) == 0 {
		return nil, err
	}
	return &Entry{large: ops}, nil
}
