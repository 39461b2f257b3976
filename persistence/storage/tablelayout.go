// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	"github.com/dgraph-io/badger/v4/fb"
	"github.com/dgraph-io/badger/v4/pb"
	"github.com/dgraph-io/badger/v4/y"
	"github.com/klauspost/compress/snappy"
	"google.golang.org/protobuf/proto"
)

// A table (.sst) is a row of blocks, each compressed with snappy, then their index, the length of the index, its checksum and the length
// of that. A block ends with its own checksum and the length of that. Lengths have four bytes.
const (
	lengthSize = 4
	// largestBlock is far above a block of 4 KB with one more entry, whose key has at most 65,000 bytes.
	largestBlock = 1 << 20
)

var errNoChecksum = errors.New("its checksum is missing")

// cutLast splits off a part that is followed by its length.
func cutLast(data []byte) (before, part []byte, err error) {
	end := len(data) - lengthSize
	if end < 0 {
		return nil, nil, errNoChecksum
	}
	start := end - int(binary.BigEndian.Uint32(data[end:]))
	if start < 0 || start == end {
		return nil, nil, errNoChecksum
	}
	return data[:start], data[start:end], nil
}

func verifySum(data, encoded []byte) error {
	var sum pb.Checksum
	if proto.Unmarshal(encoded, &sum) != nil || y.VerifyChecksum(data, &sum) != nil {
		return errors.New("its checksum is wrong")
	}
	return nil
}

// findIndex returns the unverified index at the end of a table, the offset at which it begins, and its checksum.
func findIndex(data []byte) (index []byte, at int, sum []byte, err error) {
	rest, sum, err := cutLast(data)
	if err == nil {
		rest, index, err = cutLast(rest)
	}
	return index, len(rest), sum, err
}

// span is the place of a block in its table.
type span struct{ offset, size uint32 }

func (s span) in(data []byte) []byte { return data[s.offset : s.offset+s.size] }

// readIndex verifies the index at the end of a table, and returns the places of the blocks.
func readIndex(data []byte) ([]span, error) {
	encoded, _, sum, err := findIndex(data)
	if err == nil {
		err = verifySum(encoded, sum)
	}
	if err != nil {
		return nil, fmt.Errorf("its index: %w", err)
	}
	index := fb.GetRootAsTableIndex(encoded, 0)
	blocks := make([]span, index.OffsetsLength())
	for i := range blocks {
		var b fb.BlockOffset
		index.Offsets(&b, i)
		blocks[i] = span{b.Offset(), b.Len()}
	}
	return blocks, nil
}

// usualBlock is room for a decompressed block; badger fills them to about half of it.
type usualBlock [8 << 10]byte

var blockBuffers = sync.Pool{New: func() any { return new(usualBlock) }}

// verifyBlock checks a block of a table.
func verifyBlock(data []byte, at span) error {
	buffer := blockBuffers.Get().(*usualBlock)
	defer blockBuffers.Put(buffer)

	block := at.in(data)
	size, err := snappy.DecodedLen(block)
	if err == nil && size > largestBlock {
		err = snappy.ErrCorrupt
	}
	if err == nil {
		block, err = snappy.Decode(buffer[:], block)
	}
	var sum []byte
	if err == nil {
		block, sum, err = cutLast(block)
	}
	if err == nil {
		err = verifySum(block, sum)
	}
	if err != nil {
		return fmt.Errorf("the block at byte %d: %w", at.offset, err)
	}
	return nil
}

// verifyTable checks all of a table.
func verifyTable(data []byte) error {
	blocks, err := readIndex(data)
	for i := 0; i < len(blocks) && err == nil; i++ {
		err = verifyBlock(data, blocks[i])
	}
	return err
}
