// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"time"

	"ferrite/node/gate"
)

// Kin finds the present records of the nodes around a node. It does no IO, and the caller may keep its slices.
type Kin interface {
	// Children returns the nodes whose parent is n.
	Children(n *Node) []*Node
	// SameMachine returns the other nodes that have n's machine.
	SameMachine(n *Node) []*Node
	// SameBMC returns the nodes that have another machine of n's BMC.
	SameBMC(n *Node) []*Node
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
