// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"maps"
	"slices"

	jsonv1 "github.com/go-json-experiment/json/v1"
	"golang.org/x/sync/errgroup"

	"ferrite/node"
	"ferrite/persistence/seal"
	"ferrite/persistence/state"
)

// largeValue is what the pairs of a storage say about one large value.
type largeValue struct {
	head    state.LargeHead // zero if there is none
	pieces  int             // found
	bytes   int             // of these
	indexed bool            // it is in the index of holds
	damaged bool            // a problem with its header or pieces is reported
	users   int             // references found
	ref     node.Large      // the first of these
	user    string          // the record that holds ref
	failure error           // why it cannot be opened; awaitOpened reads it
}

// largeCheck verifies large values (L7). A storage has its pieces before the records that hold their keys, so the first pass hashes the
// pieces, and a second one opens them. Only a few values are in memory at once.
type largeCheck struct {
	report *Report
	values map[string]*largeValue
	pieces int
	sum    hash.Hash // of the pieces of the present value
	packed []byte    // likewise, in the second pass

	opening errgroup.Group
}

func newLargeCheck(r *Report) *largeCheck {
	l := &largeCheck{report: r, values: map[string]*largeValue{}, sum: sha256.New()}
	l.opening.SetLimit(workers())
	return l
}

func (l *largeCheck) value(id string) *largeValue {
	if l.values[id] == nil {
		l.values[id] = &largeValue{}
	}
	return l.values[id]
}

// pair checks a header, a piece or an entry of the index of holds.
func (l *largeCheck) pair(key, data []byte) {
	id, index, err := state.ParseLargeKey(key)
	if err != nil {
		l.report.problem("%v", err)
		return
	}
	v := l.value(id)
	switch key[0] {
	case state.KeyHeld:
		v.indexed = true
	case state.KeyLarge:
		v.head, err = state.DecodeLargeHead(id, data)
		v.damaged = err != nil || v.head.Pieces == 0
	default:
		l.piece(id, v, index, data)
	}
}

func (l *largeCheck) piece(id string, v *largeValue, index int, data []byte) {
	if v.pieces == 0 {
		l.sum.Reset()
	}
	_, _ = l.sum.Write(data) // a hash never fails
	v.damaged = v.damaged || index != v.pieces
	v.pieces, v.bytes, l.pieces = v.pieces+1, v.bytes+len(data), l.pieces+1
	if v.pieces == v.head.Pieces && seal.LargeID(l.sum.Sum(nil)) != id {
		v.damaged = true
	}
}

// use notes the references of a record.
func (l *largeCheck) use(record string, refs []node.Large) {
	for _, ref := range refs {
		v := l.value(ref.ID)
		if v.users++; v.users == 1 {
			v.ref, v.user = ref, record
		} else if ref != v.ref {
			l.report.problem("%s and %s refer to large value %s with different keys or sizes", v.user, record, ref.ID)
		}
	}
}

// finish compares headers, pieces, references and holds.
func (l *largeCheck) finish() {
	for _, id := range slices.Sorted(maps.Keys(l.values)) {
		v := l.values[id]
		if fault := v.fault(); fault != "" {
			v.damaged = true
			l.report.problem("%s %s", v.name(id), fault)
		}
		if v.head.Pieces > 0 {
			l.report.Large++
			l.report.LargeBytes += int64(v.bytes)
		}
	}
}

func (v *largeValue) name(id string) string {
	if v.users == 0 {
		return "large value " + id
	}
	return "large value " + id + " of " + v.user
}

// fault returns the first thing that is wrong with a value, or nothing.
func (v *largeValue) fault() string {
	switch h := v.head; {
	case h.Pieces == 0 && v.damaged:
		return "has a damaged header"
	case h.Pieces == 0 && v.pieces > 0:
		return fmt.Sprintf("has %d pieces, but no header", v.pieces)
	case h.Pieces == 0 && v.users > 0:
		return "is missing"
	case v.indexed != (h.Holds > 0):
		return fmt.Sprintf("has %d holds, and the index of holds disagrees", h.Holds)
	case v.pieces != h.Have:
		return fmt.Sprintf("has %d pieces, wanted %d", v.pieces, h.Have)
	case v.damaged:
		return "is damaged: its pieces do not match its checksum"
	case v.users > 0 && !h.Complete():
		return fmt.Sprintf("is in use with only %d of %d pieces", h.Have, h.Pieces)
	case v.users != h.Users:
		return fmt.Sprintf("counts %d users, but has %d", h.Users, v.users)
	case h.Users+h.Holds == 0:
		return "has neither a user nor a hold"
	}
	return ""
}

// open takes the pairs of the second pass, and decrypts each value that is in use once it has its last piece. awaitOpened must follow.
func (l *largeCheck) open(key, data []byte) {
	id, index, err := state.ParseLargeKey(key)
	v := l.values[id]
	if err != nil || key[0] != state.KeyPiece || v == nil || v.users == 0 || v.damaged {
		return
	}
	if index == 0 {
		l.packed = make([]byte, 0, v.bytes)
	}
	if l.packed = append(l.packed, data...); index < v.pieces-1 {
		return
	}
	packed := l.packed
	l.packed = nil
	l.opening.Go(func() error {
		plain, err := seal.Unpack(v.ref, packed)
		if err == nil && (len(plain) != v.ref.Size || !jsonv1.Valid(plain)) {
			err = errors.New("it is not the JSON that its reference describes")
		}
		v.failure = err
		return err
	})
}

// awaitOpened ends the second pass, and reports the values that cannot be opened.
func (l *largeCheck) awaitOpened() {
	if l.opening.Wait() == nil {
		return
	}
	for _, id := range slices.Sorted(maps.Keys(l.values)) {
		if v := l.values[id]; v.failure != nil {
			l.report.problem("%s cannot be opened: %v", v.name(id), v.failure)
		}
	}
}
