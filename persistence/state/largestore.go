// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"encoding/binary"
	"fmt"
	"time"

	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/seal"
	"ferrite/persistence/storage"
)

// Keys of large values in the storage.
const (
	KeyLarge = 'l' // l id -> LargeHead
	KeyPiece = 'p' // p id index4 -> a piece of the packed value
	KeyHeld  = 'h' // h id -> 1: an index of the values that have holds
)

const (
	pieceSize = 256 << 10
	maxPieces = seal.MaxLarge/pieceSize + 1 // a value may grow a little when it is packed
	holdTime  = 15 * time.Minute
)

// LargeHead describes a stored large value. A value without users and holds is deleted at once.
type LargeHead struct {
	Pieces int   // of the whole value
	Have   int   // of these, how many are stored; they arrive in order
	Users  int   // references in records
	Holds  int   // proposers that are about to use it
	HeldAt int64 // Unix seconds of the last hold or piece
}

// Complete reports whether all pieces are stored.
func (h LargeHead) Complete() bool { return h.Pieces > 0 && h.Have == h.Pieces }

// Encode returns the stored form.
func (h LargeHead) Encode() []byte {
	b := []byte{recordVersion}
	for _, n := range []int64{int64(h.Pieces), int64(h.Have), int64(h.Users), int64(h.Holds), h.HeldAt} {
		b = binary.AppendUvarint(b, uint64(n))
	}
	return b
}

// DecodeLargeHead is the inverse of Encode.
func DecodeLargeHead(id string, b []byte) (LargeHead, error) {
	r := &Reader{Rest: b}
	version := r.byte()
	h := LargeHead{Pieces: int(r.Uvarint()), Have: int(r.Uvarint()), Users: int(r.Uvarint()), Holds: int(r.Uvarint()), HeldAt: int64(r.Uvarint())}
	if r.bad || version != recordVersion || h.Pieces > maxPieces || h.Have > h.Pieces {
		return LargeHead{}, datadir.Damaged("large value "+id+" in the data folder", "its header cannot be read")
	}
	return h, nil
}

// LargeKey is the key of a large value's header.
func LargeKey(id string) []byte { return append([]byte{KeyLarge}, id...) }

func heldKey(id string) []byte { return append([]byte{KeyHeld}, id...) }

// PieceKey is the key of a piece of a large value.
func PieceKey(id string, index int) []byte {
	return binary.BigEndian.AppendUint32(append([]byte{KeyPiece}, id...), uint32(index))
}

// IsLargeKey reports whether a key of the storage belongs to a large value.
func IsLargeKey(key []byte) bool {
	return len(key) > 0 && (key[0] == KeyLarge || key[0] == KeyPiece || key[0] == KeyHeld)
}

// ParseLargeKey returns the value that such a key belongs to, and the index if it is that of a piece.
func ParseLargeKey(key []byte) (id string, index int, err error) {
	const end = 1 + seal.LargeIDLen
	switch {
	case len(key) == end && (key[0] == KeyLarge || key[0] == KeyHeld):
		return string(key[1:]), 0, nil
	case len(key) == end+4 && key[0] == KeyPiece:
		return string(key[1:end]), int(binary.BigEndian.Uint32(key[end:])), nil
	}
	return "", 0, fmt.Errorf("the key %q of a large value is damaged", key)
}

// largePairs counts the pairs that large values take in a view.
func largePairs(v storage.View) (n int, err error) {
	err = v.Scan([]byte{KeyLarge}, nil, func(_ []byte, value func() ([]byte, error)) (bool, error) {
		data, err := value()
		if err != nil {
			return false, err
		}
		head, _ := DecodeLargeHead("", data) // a check of the backup reports a damaged one
		n += 1 + head.Have + min(head.Holds, 1)
		return true, nil
	})
	return n, err
}

// getter is a view or a transaction of the storage.
type getter interface {
	Get(key []byte) ([]byte, error)
}

// largeHead reads a header. The zero value means that there is no such value.
func largeHead(from getter, id string) (LargeHead, error) {
	data, err := from.Get(LargeKey(id))
	if data == nil || err != nil {
		return LargeHead{}, err
	}
	return DecodeLargeHead(id, data)
}

// readLarge reads and verifies a large value, and decodes it into a pointer.
func readLarge(from getter, ref node.Large, into any) error {
	return decodeLarge(from, ref, func(plain []byte) error { return jsonvalue.Unmarshal(plain, into) })
}

// decodeLarge hands the JSON of a large value to decode.
func decodeLarge(from getter, ref node.Large, decode func([]byte) error) error {
	head, err := largeHead(from, ref.ID)
	if err != nil {
		return err
	}
	if !head.Complete() {
		return fmt.Errorf("%w: %s", persistence.ErrLargeGone, ref.ID)
	}
	var packed []byte
	if head.Pieces > 1 {
		packed = make([]byte, 0, head.Pieces*pieceSize)
	}
	for i := range head.Pieces {
		piece, err := from.Get(PieceKey(ref.ID, i))
		if err != nil {
			return err
		}
		packed = append(packed, piece...)
	}
	plain, err := seal.Unpack(ref, packed)
	if err == nil {
		err = decode(plain)
	}
	if err != nil {
		return datadir.Damaged("large value "+ref.ID+" in the data folder", "%v", err)
	}
	return nil
}

// Large implements Store.
func (r *Replica) Large(ref node.Large) (any, error) {
	view, done, err := r.View()
	if err != nil {
		return nil, err
	}
	defer done()
	var v any
	if err := readLarge(view, ref, &v); err != nil {
		return nil, err
	}
	return jsonvalue.Settle(v), nil
}

// storedHead reads a header of the local replica.
func (r *Replica) storedHead(id string) (LargeHead, error) {
	view, done, err := r.View()
	if err != nil {
		return LargeHead{}, err
	}
	defer done()
	return largeHead(view, id)
}
