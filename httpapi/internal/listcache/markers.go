// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package listcache

import (
	"strings"
	"sync"
	"time"
)

// Bounds of the cache of paging markers.
const (
	maxMarkers = 1024
	markerLife = 10 * time.Minute
)

// Markers caches the last item of each non-final page. If that item is deleted or changed before the next page is requested, the marker
// keeps its position, so that no other item is skipped or repeated. Only the server that produced the page has the entry; other servers use
// the item's current value.
type Markers struct {
	mu   sync.Mutex // guards below
	at   map[string]int
	ring [maxMarkers]marker
	next int
}

type marker struct {
	key  string
	item any
	made time.Time
}

// Keep remembers an item under a list and its order.
func (m *Markers) Keep(key string, item any) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.at == nil {
		m.at = make(map[string]int, maxMarkers)
	}
	i, known := m.at[key]
	if !known {
		i = m.next
		m.next = (m.next + 1) % maxMarkers
		delete(m.at, m.ring[i].key)
		m.at[key] = i
	}
	m.ring[i] = marker{key, item, time.Now()}
}

// Find returns the item, nil = not cached.
func (m *Markers) Find(key string) any {
	m.mu.Lock()
	defer m.mu.Unlock()
	i, ok := m.at[key]
	if !ok || time.Since(m.ring[i].made) > markerLife {
		return nil
	}
	return m.ring[i].item
}

// MarkerKey is unique per list, sort order and item.
func MarkerKey(envelope, sortKey, id string) string {
	return envelope + " " + sortKey + " " + strings.ToLower(id)
}
