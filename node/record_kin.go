// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
	"time"

	"ferrite/node/gate"
)

// Kin finds the present records of the nodes around a node. It does no IO, and the caller may keep its slices.
type Kin interface {
	// Parent returns the parent of n; nil = it has none.
	Parent(n *Node) *Node
	// Children returns the nodes whose parent is n.
	Children(n *Node) []*Node
	// SameMachine returns the other nodes that have n's machine.
	SameMachine(n *Node) []*Node
	// SameBMC returns the nodes that have another machine of n's BMC.
	SameBMC(n *Node) []*Node
}

// Feeders returns the ancestors from which a node has its power.
func Feeders(kin Kin, n *Node) (feeders []*Node) {
	for child := n; child.Fed(); {
		parent := kin.Parent(child)
		if parent == nil || parent.UUID == n.UUID {
			break
		}
		seen := slices.ContainsFunc(feeders, func(f *Node) bool { return f.UUID == parent.UUID }) // parents may form a cycle
		if seen {
			break
		}
		feeders = append(feeders, parent)
		child = parent
	}
	return feeders
}

// FedBy returns the descendants that have their power from a node.
func FedBy(kin Kin, n *Node) (fed []*Node) {
	waiting := kin.Children(n)
	if len(waiting) == 0 {
		return nil
	}
	seen := map[string]bool{n.UUID: true} // parents may form a cycle
	for len(waiting) > 0 {
		child := waiting[0]
		waiting = waiting[1:]
		if seen[child.UUID] || !child.Fed() {
			continue
		}
		seen[child.UUID] = true
		fed = append(fed, child)
		waiting = append(waiting, kin.Children(child)...)
	}
	return fed
}

// Mark says since when a node has one of its protections.
type Mark struct {
	Kind  gate.Kind
	Since time.Time
}

// MarkedSince returns the time of a mark; zero = it is not known.
func (n *Node) MarkedSince(kind gate.Kind) time.Time {
	for _, m := range n.Marks {
		if m.Kind == kind.About().Kinds[0] {
			return m.Since
		}
	}
	return time.Time{}
}
