// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"time"

	"ferrite/node"
)

// Allocation states as on the wire.
const (
	Allocating  = "allocating"
	Allocated   = "active"
	AllocFailed = "error"
)

// Allocation asks for a node, and then names the one that it was given (spec api-endpoints.md, allocations).
type Allocation struct {
	UUID           string
	Name           string         `patch:"name"` // unique, "" = none
	Extra          map[string]any `patch:"extra"`
	ResourceClass  string
	CandidateNodes []string // UUIDs, tried in this order; none = any node
	Traits         []string // that the node must have, sorted
	PlacedOwner    string   // the project that asks
	Backfill       string   // UUID of a node that was deployed without an allocation, "" = search for a node
	State          string   `patch:"state"`
	LastError      string   `patch:"last_error"`
	NodeUUID       string   // written with the node, by its owner
	CreatedAt      time.Time
	UpdatedAt      time.Time

	Rev     node.Rev // filled by the store
	Created node.Rev // filled by the store
}

// AllocationRules are the rules for allocations. One with a node is deleted in that node's commit: see node.Deallocate.
var AllocationRules = resource(Resource[Allocation]{
	Object: "allocation", Title: "Allocation",
	Head: func(x *Allocation) Head { return Head{&x.UUID, &x.CreatedAt, &x.UpdatedAt, &x.Rev, &x.Created} },
	Unique: func(x *Allocation) []string {
		if x.Name == "" {
			return nil
		}
		return []string{"allocation/" + x.Name}
	},
	Taken: map[string]string{"allocation": "An allocation with name %s already exists."},
	Allow: func(at Around, old, next *Allocation) error {
		if next != nil || old.NodeUUID == "" || at.Node != nil {
			return nil
		}
		if at.Nodes(func(n *node.Node) bool { return n.AllocationUUID == old.UUID }) > 0 {
			return no(node.Stale, "Allocation %s has been given node %s meanwhile.", old.UUID, old.NodeUUID)
		}
		return nil
	},
})

// Given returns the allocation with its node assigned.
func (x *Allocation) Given(to string, now time.Time) *Allocation {
	y := *x
	y.NodeUUID, y.State, y.LastError, y.UpdatedAt = to, Allocated, "", now
	return &y
}
