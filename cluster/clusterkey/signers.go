// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package clusterkey

import (
	"slices"
	"sync"
	"time"
)

// maxRetired is how many retired keys are remembered.
const maxRetired = 16

// Signers holds the keys that sign sessions and URLs. Only a key in use proves an identity (L3), whatever else the key
// file holds. Retired keys stay until the process ends, for the URLs that machines were given before.
type Signers struct {
	mu      sync.Mutex // guards the fields below
	inUse   [][]byte
	retired []retiredKey // the oldest first
}

type retiredKey struct {
	key []byte
	at  time.Time
}

// Use names the keys in use, the one that signs first. It retires those that were in use until now.
func (s *Signers) Use(keys [][]byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, key := range s.inUse {
		if !contains(keys, key) {
			s.retired = append(s.retired, retiredKey{key: key, at: time.Now()})
		}
	}
	s.retired = s.retired[max(0, len(s.retired)-maxRetired):]
	s.inUse = slices.Clip(keys)
}

// InUse returns the keys in use, the one that signs first.
func (s *Signers) InUse() [][]byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.inUse
}

// UsedSince returns the keys in use, and then those that were retired after a time.
func (s *Signers) UsedSince(since time.Time) [][]byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	keys := s.inUse
	for _, r := range s.retired {
		if r.at.After(since) {
			keys = append(keys, r.key)
		}
	}
	return keys
}
