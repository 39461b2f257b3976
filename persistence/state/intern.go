// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import "sync"

// interned shares the bytes of strings that occur in most records (keys of maps, drivers, states), which a decoder would
// allocate again for each of 50,000 nodes. It is bounded: what does not fit is simply not shared.
type interned struct {
	mu   sync.RWMutex
	seen map[string]string
}

const (
	maxInterned    = 4096
	maxInternedLen = 48
)

func newInterned() *interned { return &interned{seen: make(map[string]string)} }

func (i *interned) intern(s string) string {
	if s == "" || len(s) > maxInternedLen {
		return s
	}
	i.mu.RLock()
	known, ok := i.seen[s]
	full := len(i.seen) >= maxInterned
	i.mu.RUnlock()
	if ok {
		return known
	}
	if full {
		return s
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if known, ok := i.seen[s]; ok {
		return known
	}
	i.seen[s] = s
	return s
}
