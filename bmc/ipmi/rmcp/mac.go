// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rmcp

import (
	"crypto/sha1" // cipher suite 3 is what most BMCs speak
	"crypto/sha256"
	"encoding"
	"encoding/binary"
)

// The codes and keys of a handshake and the AuthCode of a packet are HMACs (RFC 2104) over the suite's hash. crypto/hmac allocates
// 700 bytes for each key, and a login has three keys. So the construction is written out here, with the hashes on the stack; a
// test compares it with crypto/hmac. The hashes stay there only while the compiler sees their type, which is why each has its own branch.

// digest is a hash, an HMAC or the chaining value of a hash. Its first Suite.Size bytes count, and the rest are zero.
type digest [sha256.Size]byte

// macKey is a key as the chaining values after its two padded blocks. That halves the hashing for a short message (RFC 2104, section 4).
type macKey struct{ inner, outer digest }

// macBlock is the block of SHA-1 and SHA-256 in bytes.
const macBlock = 64

// inner and outer are the bytes that the key is combined with, in every byte of a word.
const (
	inner = 0x3636363636363636
	outer = 0x5c5c5c5c5c5c5c5c
)

// hashState is room for a marshaled hash: its name, the chaining value, an incomplete block and the number of bytes hashed.
// Package hash documents that later versions of Go are meant to read this layout.
type hashState [nameSize + sha256.Size + macBlock + 8]byte

const nameSize = 4

// key prepares a key of at most macBlock bytes. IPMI has none above 32.
func (s *Suite) key(k []byte) (key macKey) {
	var block [macBlock]byte
	copy(block[:], k)
	xor(&block, inner)
	s.absorb(&key.inner, &block)
	xor(&block, inner^outer)
	s.absorb(&key.outer, &block)
	return key
}

// mac is the suite's HMAC over all parts.
func (s *Suite) mac(key *macKey, parts ...[]byte) (sum digest) {
	s.resume(&sum, &key.inner, parts...)
	s.resume(&sum, &key.outer, sum[:s.Size])
	return sum
}

// absorb hashes a first block and stores the chaining value.
func (s *Suite) absorb(to *digest, block *[macBlock]byte) {
	var state hashState
	var err error
	if s.Size == sha256.Size {
		h := sha256.New()
		h.Write(block[:])
		_, err = h.(encoding.BinaryAppender).AppendBinary(state[:0])
	} else {
		h := sha1.New()
		h.Write(block[:])
		_, err = h.(encoding.BinaryAppender).AppendBinary(state[:0])
	}
	if err != nil {
		panic(err) // a hash can always be marshaled
	}
	copy(to[:s.Size], state[nameSize:])
}

// resume continues a hash after its first block, and ends it.
func (s *Suite) resume(sum, from *digest, parts ...[]byte) {
	var room hashState
	*(*digest)(room[nameSize:]) = *from
	state := room[:nameSize+s.Size+macBlock+8]
	binary.BigEndian.PutUint64(state[len(state)-8:], macBlock)
	var err error
	if s.Size == sha256.Size {
		copy(room[:], "sha\x03")
		h := sha256.New()
		err = h.(encoding.BinaryUnmarshaler).UnmarshalBinary(state)
		for _, p := range parts {
			h.Write(p)
		}
		h.Sum(sum[:0])
	} else {
		copy(room[:], "sha\x01")
		h := sha1.New()
		err = h.(encoding.BinaryUnmarshaler).UnmarshalBinary(state)
		for _, p := range parts {
			h.Write(p)
		}
		h.Sum(sum[:0])
	}
	if err != nil {
		panic(err) // the sum would not depend on the key
	}
}

// xor combines each word of a block with pad.
func xor(block *[macBlock]byte, pad uint64) {
	for i := 0; i < macBlock; i += 8 {
		binary.LittleEndian.PutUint64(block[i:], binary.LittleEndian.Uint64(block[i:])^pad)
	}
}
