// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "slices"

// This file finds the values that many machines have, which identify none of them (I1).

// commonFrom is the number of machines from which a value that all of them show is taken for a factory's default. One machine counts
// twice if it is reached by two protocols.
const commonFrom = 3

// Distinctive returns an identity of n without the values that many machines have. holders are other nodes that have any of its values.
// Another project's BMCs can say anything, so they do not count (A6).
func (d Drivers) Distinctive(n *Node, i Identity, holders []*Node) Identity {
	all := append([]*Node{n}, holders...)
	common := func(value Identity) bool {
		recorded := map[string]bool{}
		answering := map[string]bool{} // stopped nodes count too, or a value could never become common
		for _, h := range all {
			if h.Machine == nil || !n.Trusts(h) {
				continue
			}
			if h.Machine.Shares(value) {
				recorded[d.MachineOf(h)] = true
			}
			if h.finds(value) && h.Machine.Source == d.SourceOf(n) && !h.findsOneOf(all) {
				answering[d.MachineOf(h)] = true
			}
		}
		return max(len(recorded), len(answering), d.groupSize(n, value, all)) >= commonFrom
	}
	if common(Identity{GUID: i.GUID}) {
		i.GUID = GUID{}
	}
	if common(Identity{Serial: i.Serial}) {
		i.Serial = ""
	}
	return i
}

// groupSize counts the machines that share a value with n's record, or did until they got their own. A default thus stays one for the
// last of its group. To other nodes, and at a changed address, it then identifies that machine.
func (d Drivers) groupSize(n *Node, value Identity, nodes []*Node) int {
	if n.Machine == nil || !n.Machine.Shares(value) || n.Machine.AddressChanged() {
		return 0
	}

	group := map[string]bool{}
	for _, h := range nodes {
		k := h.Machine
		if k == nil || k.Source != n.Machine.Source || !n.Trusts(h) {
			continue
		}
		hadIt := k.Former != nil && k.Former.Shares(value) && k.Standing == "" // a replaced board may be the one that n has now
		if hadIt || k.Shares(value) {
			group[d.MachineOf(h)] = true
		}
	}
	return len(group)
}

// finds reports whether the machine that answers at the node's address has a value, as far as the record knows.
func (n *Node) finds(value Identity) bool {
	if other := n.OtherMachine(); other != nil {
		return other.Shares(value)
	}
	return n.Machine.Shares(value) && !n.LostMachine() && !n.Maintenance
}

// findsOneOf reports whether the machine of one of some nodes has answered in place of the node's own. That shows no further machine,
// because one whose address keeps changing is found by several nodes in turn.
func (n *Node) findsOneOf(nodes []*Node) bool {
	other := n.OtherMachine()
	if other == nil || n.Machine.IsEmpty() {
		return false
	}
	return slices.ContainsFunc(nodes, func(h *Node) bool {
		return h.Machine != nil && h.Machine.IsSame(other.Identity)
	})
}
