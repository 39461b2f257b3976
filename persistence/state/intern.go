// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"encoding/json"
	"hash/maphash"
	"maps"
	"math"
	"sync"
	"sync/atomic"

	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
)

// interned shares the bytes of strings that occur in most records (keys of maps, drivers, states), which a decoder would
// allocate again for each of 50,000 nodes. It is bounded: what does not fit is simply not shared.
type interned struct {
	mu   sync.RWMutex
	seen map[string]string
	sets map[string]map[string]string // interfaces of nodes, by their JSON

	// values are recent texts of objects, by their hash: a switch's name stands in all of its ports. Many texts occur once, so a new one
	// replaces the old.
	values [1 << 14]atomic.Value
	seed   maphash.Seed

	objects [1 << 10]atomic.Value // recent properties of nodes, likewise

	decoder jsonvalue.Decoder // shares keys and sets
}

const (
	maxInterned    = 4096
	maxInternedLen = 48
	maxSets        = 256

	maxSharedObject  = 1 << 10 // bytes of keys and texts
	maxSharedMembers = 16
)

func newInterned() *interned {
	i := &interned{seen: make(map[string]string), sets: make(map[string]map[string]string), seed: maphash.MakeSeed()}
	i.decoder = jsonvalue.Decoder{Key: i.key, TextMap: i.interfaces}
	return i
}

// key is intern for bytes, which it copies only if they are new.
func (i *interned) key(name []byte) string {
	i.mu.RLock()
	known, ok := i.seen[string(name)]
	i.mu.RUnlock()
	if ok {
		return known
	}
	return i.intern(string(name))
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

// text returns a value that equals v, which holds s.
func (i *interned) text(s string, v any) any {
	if len(s) > maxInternedLen {
		return v
	}
	slot := &i.values[maphash.String(i.seed, s)%uint64(len(i.values))]
	if known := slot.Load(); known == v {
		return known
	}
	slot.Store(v)
	return v
}

// object returns a map that equals m. Machines of one model mostly have the same properties, and stored values are immutable.
func (i *interned) object(m map[string]any) map[string]any {
	if !isSmallAndFlat(m) {
		return m
	}

	var hash uint64
	for key, value := range m {
		hash += maphash.String(i.seed, key) ^ maphash.Comparable(i.seed, value)
	}
	slot := &i.objects[hash%uint64(len(i.objects))]
	known, _ := slot.Load().(map[string]any)
	if maps.Equal(known, m) {
		return known
	}
	slot.Store(m)
	return m
}

// isSmallAndFlat reports whether an object has a few short members, which == compares exactly.
func isSmallAndFlat(m map[string]any) bool {
	if len(m) == 0 || len(m) > maxSharedMembers {
		return false
	}

	size := 0
	for key, value := range m {
		size += len(key)
		switch v := value.(type) {
		case nil, bool:
		case string:
			size += len(v)
		case float64:
			if math.Signbit(v) { // -0 equals 0
				return false
			}
		default:
			return false
		}
	}
	return size <= maxSharedObject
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

// summary shares what the machines of one model have in common.
func (i *interned) summary(h *node.Summary) {
	if h == nil {
		return
	}
	share := func(s string) string { return i.text(s, s).(string) }
	h.Vendor, h.Model = share(h.Vendor), share(h.Model)
	h.BoardID, h.PartNumber = share(h.BoardID), share(h.PartNumber)
	for k, f := range h.Firmware {
		h.Firmware[k] = node.FirmwareVersion{Component: share(f.Component), Version: share(f.Version), Device: share(f.Device)}
	}
}
