// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"math/rand/v2"

	"ferrite/httpapi/internal/ops"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// maxSelected bounds the nodes that a pending allocation stores. Others would have to take all of them to make it fail.
const maxSelected = 256

// selectForAllocation records the free nodes that the selector of a new allocation chooses for its caller (A2).
func selectForAllocation(r *request, x *inventory.Allocation) error {
	switch {
	case !r.extended(): // P6
		return invalid("Schema error for allocation: Additional properties are not allowed ('selector' was unexpected). "+
			"It needs the header \"%s: 1\".", wire.HeaderExtensions)
	case x.Backfill != "":
		return invalid("An allocation takes a node or a selector: leave out one of them.")
	}

	_, matches, err := r.parseSelector(x.Selector)
	if err != nil {
		return err
	}

	found := candidatesWhere(r.s.cfg.Store, x.CandidateNodes, func(n *node.Node) bool {
		return node.Free(n) && x.Suits(n) && ops.Finds(r.who, n) && matches(n)
	})
	x.Selected = append(x.Selected, found[:min(len(found), maxSelected)]...)
	return nil
}

// candidatesWhere returns the UUIDs of the wanted candidates in their order, or else of all wanted nodes at random.
func candidatesWhere(reader persistence.Store, candidates []string, wanted func(*node.Node) bool) (found []string) {
	add := func(n *node.Node) bool {
		if wanted(n) {
			found = append(found, n.UUID)
		}
		return true
	}

	for _, uuid := range candidates {
		if n, ok := reader.Node(uuid); ok {
			add(n)
		}
	}
	if len(candidates) == 0 {
		reader.Nodes(nil, add)
		rand.Shuffle(len(found), func(i, j int) { found[i], found[j] = found[j], found[i] })
	}
	return found
}
