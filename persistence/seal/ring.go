// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package seal

import (
	"slices"
	"sync/atomic"
)

// Ring encrypts secrets with XChaCha20-Poly1305 under a key derived from the cluster key (L3). A sealed value is bound to its record and
// path: copied elsewhere, it does not open. It holds a ring of keys: the first seals, all open; there is more than one only while the key
// is being rotated, or is going to be. Without any key it opens nothing and returns hidden instead.
type Ring struct{ ring atomic.Pointer[[]*Key] }

// NewRing returns a ring of cluster keys. The first key seals.
func NewRing(clusterKeys ...[]byte) (*Ring, error) {
	var ring []*Key
	for _, key := range clusterKeys {
		k, err := NewKey(key)
		if err != nil {
			return nil, err
		}
		ring = append(ring, k)
	}
	s := &Ring{}
	s.Use(ring...)
	return s, nil
}

// Use replaces the ring's keys.
func (s *Ring) Use(keys ...*Key) { s.ring.Store(&keys) }

// Keys returns the ring's keys, the current one first.
func (s *Ring) Keys() []*Key { return *s.ring.Load() }

// Fingerprints returns the keys' fingerprints, in the same order.
func (s *Ring) Fingerprints() []string {
	out := []string{}
	for _, k := range s.Keys() {
		out = append(out, k.Fingerprint)
	}
	return out
}

// First makes the key with this fingerprint current. It ignores an unknown fingerprint.
func (s *Ring) First(finger string) {
	ring := slices.Clone(s.Keys())
	i := slices.IndexFunc(ring, func(k *Key) bool { return k.Fingerprint == finger })
	if i > 0 {
		k := ring[i]
		ring = slices.Insert(slices.Delete(ring, i, i+1), 0, k)
		s.Use(ring...)
	}
}

// Of is the key of a fingerprint, nil = it is not known.
func (s *Ring) Of(finger string) *Key {
	for _, k := range s.Keys() {
		if k.Fingerprint == finger {
			return k
		}
	}
	return nil
}

// Raw are the cluster keys themselves.
func (s *Ring) Raw() (out [][]byte) {
	for _, k := range s.Keys() {
		out = append(out, k.Raw)
	}
	return out
}
