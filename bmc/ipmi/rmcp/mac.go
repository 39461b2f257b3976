// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rmcp

import (
	"crypto/sha1" //nolint:gosec // cipher suite 3 is what most BMCs speak
	"crypto/sha256"
	"encoding/binary"
)

// The codes and keys of a handshake and the AuthCode of a packet are HMACs (RFC 2104) over the suite's hash. crypto/hmac allocates
// two states of a hash for each key, 700 bytes, and restoring them for a message of two blocks costs as much as hashing it. So the
// construction is written out over the one-shot functions, which allocate nothing; a test compares it with crypto/hmac.

// digest is a hash or an HMAC. Its first Suite.Size bytes count, and the rest are zero.
type digest [sha256.Size]byte

// macBlock is the block of SHA-1 and SHA-256 in bytes.
const macBlock = 64

// inner and outer are the bytes that the key is combined with, in every byte of a word.
const (
	inner = 0x3636363636363636
	outer = 0x5c5c5c5c5c5c5c5c
)

// hash is the suite's hash. A call through a function value would move b to the heap.
func (s *Suite) hash(sum *digest, b []byte) {
	if s.Size == sha256.Size {
		*sum = sha256.Sum256(b)
		return
	}
	*(*[sha1.Size]byte)(sum[:]) = sha1.Sum(b) //nolint:gosec // see above
}

// mac is the suite's HMAC over all parts. It allocates only if they are longer than a packet.
func (s *Suite) mac(key []byte, parts ...[]byte) (sum digest) {
	var room [macBlock + MaxPacket]byte
	if len(key) > macBlock {
		s.hash(&sum, key)
		key = sum[:]
	}
	block := (*[macBlock]byte)(room[:])
	copy(block[:], key)
	xor(block, inner)
	b := room[:macBlock]
	for _, p := range parts {
		b = append(b, p...)
	}
	s.hash(&sum, b)
	xor(block, inner^outer)
	*(*digest)(room[macBlock:]) = sum
	s.hash(&sum, room[:macBlock+s.Size])
	return sum
}

// xor combines each word of a block with pad.
func xor(block *[macBlock]byte, pad uint64) {
	for i := 0; i < macBlock; i += 8 {
		binary.LittleEndian.PutUint64(block[i:], binary.LittleEndian.Uint64(block[i:])^pad)
	}
}
