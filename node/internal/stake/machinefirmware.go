// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stake

import (
	"slices"

	"ferrite/node"
)

// Booting says whose machine asks for the node's installer (S19). The identity of the sighting is that of the machine's firmware, which
// also has the serial number of its board. Unlike an agent, it shows no disks, so only a clear contradiction stops it.
func Booting(s Sighting, boardSerial string) Verdict {
	n := s.Node
	shown := s.Drivers.Distinctive(n, s.Identity, s.Holders)
	isRival := func(h *node.Node) bool { return s.heeds(h, false) && !s.companions(n, h) && !gaveUp(h) }
	for _, value := range []node.Identity{{GUID: shown.GUID}, {Serial: shown.Serial}} { // sleds may share the second
		owns := func(h *node.Node) bool { return isKnownBy(h, value) && isRival(h) }
		if isKnownBy(n, value) {
			return Verdict{Row: Own}
		}
		if owners := those(s.Holders, owns); len(owners) > 0 {
			return takenFrom(owners...)
		}
	}

	known := n.Machine.Copy()
	fits := isKnownBy(n, s.Identity) || isKnownBy(n, node.Identity{Serial: boardSerial})
	showsNewBoards := !known.Drawn && !s.Drivers.Distinctive(n, known.Identity, s.Holders).IsEmpty()
	if fits || !showsNewBoards || known.Standing != "" { // a BMC may spell a new board differently
		return Verdict{Row: Unconfirmed}
	}

	changed := known.Changes(s.Identity)
	differsFromBMC := changed.Serial != "" && !changed.GUID.IsZero() // one value alone may be another spelling
	differsFromAgent := s.Serial != "" && known.Agent != nil && known.Agent.Serial != ""
	if differsFromBMC || differsFromAgent {
		return Verdict{Row: Unknown}
	}
	return Verdict{Row: Unconfirmed}
}

// isKnownBy reports whether a BMC or an agent has reported one of some values for the node's present machine.
func isKnownBy(n *node.Node, values node.Identity) bool {
	known := n.Machine.Copy()
	recorded := []node.Identity{known.Identity, {Serial: n.Summary().Serial}}
	if known.Agent != nil {
		recorded = append(recorded, node.Identity{Serial: known.Agent.Serial})
	}
	return slices.ContainsFunc(recorded, values.Shares)
}
