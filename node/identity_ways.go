// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// This file finds the nodes that reach one machine by two protocols (I6).

// OtherWays returns those of some holders that reach n's machine by another protocol. At one host, one equal value shows that. At two
// hosts, it may be the number of a chassis or a factory's default, so the nodes with only one equal value are merely likely.
func (d Drivers) OtherWays(n *Node, holders []*Node) (certain, likely []*Node) {
	if n.Machine == nil || len(holders) == 0 {
		return nil, nil
	}
	own := d.Distinctive(n, n.Machine.Identity, holders)
	guid, serial := Identity{GUID: own.GUID}, Identity{Serial: n.Machine.Serial}
	for _, h := range holders {
		theirs := h.Machine.Identity
		switch {
		case h.Machine.Source == n.Machine.Source, !own.Shares(theirs):
		case d.HostOf(h) == d.HostOf(n):
			certain = append(certain, h)
		case !n.Trusts(h), n.isToldFrom(h): // another project's BMC can say anything (A6)
		case guid.Shares(theirs) && serial.Shares(theirs):
			certain = append(certain, h)
		default:
			likely = append(likely, h)
		}
	}
	return certain, likely
}

// isToldFrom reports whether two nodes have different machines, whatever their BMCs say: one is a part of the other, or they have no
// disk in common.
func (n *Node) isToldFrom(other *Node) bool {
	return n.ParentNode == other.UUID || other.ParentNode == n.UUID || n.Machine.Disks.AreOther(other.Machine.Disks)
}

// AreOther reports whether both lists have built-in disks, and none in common.
func (d Disks) AreOther(other Disks) bool {
	return d.BuiltIn() > 0 && other.BuiltIn() > 0 && d.Shares(other) == 0
}
