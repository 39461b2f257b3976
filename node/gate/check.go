// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"cmp"
	"slices"
)

// Protection is one reason to leave a machine alone. Of is the record that has it.
type Protection[Record any] struct {
	Kind Kind
	Via  Relation
	Of   Record
}

// Pass shows that Check has found no obstacle to some acts on one node. The zero value covers nothing.
type Pass struct {
	node string
	acts Acts
}

// Covers reports whether Check has issued the pass for this node, and for all of these acts.
func (p Pass) Covers(nodeUUID string, acts Acts) bool {
	return p.node == nodeUUID && acts.Declared()&^p.acts == 0
}

// Check returns the protections that stop some work on a node, the most serious one first. If there is none, it issues a pass.
func Check[Record any](nodeUUID string, acts Acts, from Origin, protections []Protection[Record]) (Pass, []Protection[Record]) {
	var obstacles []Protection[Record]
	for _, p := range protections {
		if p.Kind.Stops(p.Via, from, acts) {
			obstacles = append(obstacles, p)
		}
	}
	if len(obstacles) == 0 {
		return Pass{node: nodeUUID, acts: acts.Declared()}, nil
	}

	Sort(obstacles)
	return Pass{}, obstacles
}

// Sort puts the most serious protection first.
func Sort[Record any](protections []Protection[Record]) {
	slices.SortStableFunc(protections, func(a, b Protection[Record]) int {
		return cmp.Or(cmp.Compare(ranks[a.Kind], ranks[b.Kind]), cmp.Compare(a.Via, b.Via))
	})
}

// Stops reports whether the protection stops any of some acts.
func (k Kind) Stops(via Relation, from Origin, acts Acts) bool {
	// Nothing shows that undeclared work is safe. Only the own protections of a node stay out of what it has accepted.
	if acts.Has(Undeclared) && (via != Own || from&Requests != 0) {
		return true
	}
	for i := range table {
		row := &table[i]
		applies := row.Via&via != 0 && row.From&from != 0
		if applies && acts.Has(row.Stops) && slices.Contains(row.Kinds, k) {
			return true
		}
	}
	return false
}

// Reaches reports whether any protection in a relation can stop some acts, so that callers need not look for such nodes otherwise.
func Reaches(via Relation, acts Acts) bool {
	return slices.ContainsFunc(table, func(row Row) bool { return row.Via&via != 0 && acts.Has(row.Stops) })
}

// Binds reports whether the protection stops any declared work in a relation.
func (k Kind) Binds(via Relation) bool { return k.Stops(via, anybody, All&^Undeclared) }
