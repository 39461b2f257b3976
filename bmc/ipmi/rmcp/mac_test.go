// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rmcp

import (
	"crypto/hmac"
	"math/rand/v2"
	"testing"
)

// TestMACMatchesCryptoHMAC covers every length of a packet, cut into two parts anywhere, and keys of every
// length up to a block.
func TestMACMatchesCryptoHMAC(t *testing.T) {
	rng := rand.New(rand.NewPCG(2104, 1))
	random := func(n int) []byte {
		b := make([]byte, n)
		for i := range b {
			b[i] = byte(rng.Uint32())
		}
		return b
	}
	for id, s := range Suites {
		for n := range MaxPacket + 1 {
			key, data, cut := random(n%(macBlock+1)), random(n), rng.IntN(n+1)
			m := hmac.New(s.New, key)
			m.Write(data)
			var want digest
			m.Sum(want[:0])
			k := s.key(key)
			if got := s.mac(&k, data[:cut], data[cut:]); got != want {
				t.Fatalf("suite %d, a key of %d and data of %d bytes: %x, wanted %x", id, len(key), n, got, want)
			}
		}
		key, data := s.key(random(s.Size)), random(MaxPacket)
		if a := testing.AllocsPerRun(100, func() { s.mac(&key, data) }); a > 0 {
			t.Errorf("suite %d: %v allocations, wanted none", id, a)
		}
	}
}
