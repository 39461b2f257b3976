// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"encoding/json"
	"sync"
	"time"

	"ferrite/node/inventory"
)

// sighting is an agent's listing beside its node's inventory. Neither is written after it has been decoded.
type sighting struct {
	source  sightingSource
	present listing
	stored  *inventory.Hardware // nil = the node has no inventory
}

// sightingSource identifies what a sighting was decoded from.
type sightingSource struct {
	flow   string // no request can replace the inventory during a flow
	answer string // ID of the agent's command that has the listing
}

const (
	sightingsBytes = 64 << 20 // of all together: about a thousand machines with 18 disks
	sightingLife   = 30 * time.Minute
)

// sightings keeps the last sighting of each deployment until its image is written, so that it is decoded once.
// It holds no verdict, and what is missing is read again. It is safe for concurrent use.
type sightings struct {
	mu     sync.Mutex // guards the fields below
	byNode map[string]*keptSighting
	bytes  int
}

type keptSighting struct {
	sighting
	task   string // ID of the agent's command that was bound to it; "" = none
	bytes  int
	expiry *time.Timer
}

// find returns a node's sighting if it comes from that source.
func (s *sightings) find(node string, source sightingSource) (_ sighting, found bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	kept := s.byNode[node]
	if kept == nil || kept.source != source {
		return sighting{}, false
	}
	return kept.sighting, true
}

// keep replaces a node's sighting. Without room, it only drops the earlier one.
func (s *sightings) keep(node string, seen sighting) {
	kept := &keptSighting{sighting: seen, bytes: seen.bytes()}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.drop(node)
	if s.bytes+kept.bytes > sightingsBytes {
		return
	}
	if s.byNode == nil {
		s.byNode = map[string]*keptSighting{}
	}
	s.byNode[node] = kept
	s.bytes += kept.bytes
	kept.expiry = time.AfterFunc(sightingLife, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.drop(node)
	})
}

// usedBy records that a command has just been bound to a node's sighting.
func (s *sightings) usedBy(node, task string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	kept := s.byNode[node]
	if kept != nil {
		kept.task = task
	}
}

// take drops a node's sighting, and returns its listing if that command was bound to it.
func (s *sightings) take(node, task string) listing {
	s.mu.Lock()
	defer s.mu.Unlock()
	kept := s.byNode[node]
	s.drop(node)
	if kept == nil || kept.task != task {
		return nil
	}
	return kept.present
}

// drop is called with the lock held.
func (s *sightings) drop(node string) {
	kept := s.byNode[node]
	if kept == nil {
		return
	}
	kept.expiry.Stop()
	s.bytes -= kept.bytes
	delete(s.byNode, node)
}

// bytes estimates the memory that a sighting holds.
func (s sighting) bytes() int {
	const entry = 512
	total := entry + bytesOf(map[string]any(s.present))
	if s.stored != nil {
		total += bytesOf(s.stored.Inventory) + bytesOf(s.stored.PluginData)
	}
	return total
}

// bytesOf estimates the memory of decoded JSON.
func bytesOf(value any) int {
	const perValue, perObject = 64, 256
	total := perValue
	switch v := value.(type) {
	case string:
		total += len(v)
	case json.Number:
		total += len(v)
	case []any:
		for _, item := range v {
			total += bytesOf(item)
		}
	case map[string]any:
		total += perObject
		for name, member := range v {
			total += len(name) + bytesOf(member)
		}
	}
	return total
}
