// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"encoding/json"
	"sync"
)

// interned shares the bytes of strings that occur in most records (keys of maps, drivers, states), which a decoder would
// allocate again for each of 50,000 nodes. It is bounded: what does not fit is simply not shared.
type interned struct {
	mu   sync.RWMutex
	seen map[string]string
	sets map[string]map[string]string // interfaces of nodes, by their JSON
}

const (
	maxInterned    = 4096
	maxInternedLen = 48
	maxSets        = 256
)

func newInterned() *interned {
	return &interned{seen: make(map[string]string), sets: make(map[string]map[string]string)}
}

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

// interfaces decodes a node's interfaces. A fleet has few different sets, and stored values are immutable, so nodes share one map.
func (i *interned) interfaces(text []byte) (map[string]string, error) {
	i.mu.RLock()
	set, known := i.sets[string(text)]
	i.mu.RUnlock()
	if known || len(text) == 0 {
		return set, nil
	}
	var decoded map[string]string
	if err := json.Unmarshal(text, &decoded); err != nil {
		return nil, err
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if len(i.sets) >= maxSets {
		clear(i.sets)
	}
	i.sets[string(text)] = decoded
	return decoded, nil
}
