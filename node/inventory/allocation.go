// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"slices"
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

	// The API applies a selector, because only it knows the caller's rights. ResourceClass may then be "".
	Selector string   `json:",omitzero"`
	Selected []string `json:",omitzero" patch:"selected"` // UUIDs of free nodes that matched; kept only while allocating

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
	y.Selected = nil
	return &y
}

// Suits reports whether a node has the resource class, the project and the traits that the allocation asks for.
func (x *Allocation) Suits(n *node.Node) bool {
	hasClass := x.ResourceClass == "" || x.ResourceClass == n.ResourceClass
	return hasClass && x.SuitsProject(n) && x.SuitsTraits(n)
}

// SuitsProject reports whether the allocation's project, if it has one, owns or leases a node.
func (x *Allocation) SuitsProject(n *node.Node) bool {
	return x.PlacedOwner == "" || n.PlacedOwner == x.PlacedOwner || n.Lessee == x.PlacedOwner
}

// SuitsTraits reports whether a node has all traits of the allocation.
func (x *Allocation) SuitsTraits(n *node.Node) bool {
	return !slices.ContainsFunc(x.Traits, func(t string) bool { return !slices.Contains(n.Traits, t) })
}
