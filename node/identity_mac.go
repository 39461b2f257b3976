// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "slices"

// Machines whose GUIDs and serial numbers are missing or equal differ in the MAC addresses of their BMCs. Reading one costs requests, so
// only such machines are asked, and only before a command (I1). It shows whose machine it is, but not that a machine has changed,
// because a BMC may get another address with another port.

// NoMAC records that a BMC was asked for its MAC address, and gave none.
const NoMAC = "none"

// HasMAC reports whether the MAC address of the BMC is known.
func (i Identity) HasMAC() bool { return i.MAC != "" && i.MAC != NoMAC }

// Matches reports whether both have the same GUID, serial number or MAC address.
func (i Identity) Matches(other Identity) bool {
	return i.Shares(other) || i.HasMAC() && i.MAC == other.MAC
}

// NeedsMAC reports whether the node's machine has no GUID or serial number of its own. holders finds the other nodes that have a value.
func (d Drivers) NeedsMAC(n *Node, holders func(*Node, ...Identity) []*Node) bool {
	known := n.Machine.Copy()
	if !known.AskedBMC() {
		return known.HasMAC() // its address has changed
	}
	isOwn := func(value Identity) bool {
		return !value.IsEmpty() && !slices.ContainsFunc(holders(n, value), func(h *Node) bool {
			k := h.Machine
			otherMachine := k.Source == known.Source && d.MachineOf(h) != d.MachineOf(n)
			had := k.Former != nil && k.Former.Shares(value) && k.Standing == ""
			hasOrHad := k.Shares(value) || had
			return otherMachine && hasOrHad && n.Trusts(h)
		})
	}
	return !isOwn(Identity{GUID: known.GUID}) && !isOwn(Identity{Serial: known.Serial})
}
