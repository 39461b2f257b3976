// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import (
	"sync"

	"ferrite/node"
	"ferrite/node/inventory"
)

// BIOSReader can read the BIOS settings of many nodes several times as fast as Get.
type BIOSReader interface {
	// StoredBIOS returns a node's record, whose settings may lack their own times; nil = there is none.
	StoredBIOS(nodeUUID string, known *Registries) *inventory.BIOS
}

// maxRegistryBytes bounds the JSON of the registries that are kept. It has room for about a hundred.
const maxRegistryBytes = 16 << 20

// Registries keeps the decoded descriptions of BIOS settings, which the machines of one model share. The zero value is empty, and
// several goroutines may use it.
type Registries struct {
	mu    sync.Mutex
	byID  map[string][]node.BIOSSetting
	bytes int
}

// Get returns the registry of a reference, which must not be changed. It calls read if that is not kept.
func (r *Registries) Get(ref node.Large, read func() ([]node.BIOSSetting, error)) ([]node.BIOSSetting, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if kept, ok := r.byID[ref.ID]; ok {
		return kept, nil
	}
	registry, err := read()
	if err != nil {
		return nil, err
	}
	if r.bytes += ref.Size; r.byID == nil || r.bytes > maxRegistryBytes {
		r.byID, r.bytes = map[string][]node.BIOSSetting{}, ref.Size
	}
	r.byID[ref.ID] = registry
	return registry, nil
}

// Clear frees the memory.
func (r *Registries) Clear() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.byID, r.bytes = nil, 0
}
