// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"strings"

	"ferrite/node"
)

// refuseOverlap refuses to give a node an outlet that another node has, if one of them has it in a list (S15). Only
// for a program that takes lists does Kin count such nodes as one machine.
func (s *step) refuseOverlap(op string) error {
	n, drivers, kin := s.n, s.env.Facts.Drivers, s.env.Facts.Kin
	if kin == nil || !drivers.Of(n, "power").Program {
		return nil
	}
	own := outletsOf(drivers, n)
	if s.old != nil && drivers.MachineOf(s.old) == drivers.MachineOf(n) {
		return nil
	}

	for _, other := range kin.SameMachine(n) {
		theirs := outletsOf(drivers, other)
		if theirs != own && strings.Contains(own+theirs, ",") && other.PlacedOwner == n.PlacedOwner { // A2
			return node.Refuse(op, n, node.Invalid, "The outlets %s overlap with %s of %s, so one could switch the other's machine. "+
				"Correct plugin_system, of that node first if it is wrong, or give both their plugin_port if these are two devices.",
				own, theirs, n.Mention(other))
		}
	}
	return nil
}

func outletsOf(drivers node.Drivers, n *node.Node) string {
	_, system, _ := strings.Cut(drivers.MachineOf(n), "/")
	return system
}
