// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import "ferrite/node"

// mayResetInstead reports whether a flow can do without its present power-off, as under disable_power_off (S12).
// It cannot if a step asks for just that, or if an installer, a change of networks or a volume relies on it.
func (s *step) mayResetInstead(i *node.Intent) bool {
	n, drivers := s.n, s.env.Facts.Drivers
	if !i.MovesState() || i.Switches() != node.PowerOff {
		return false
	}

	asked := i.Steps[0].Step == "power_off"
	reliedOn := n.Installing() || drivers.Of(n, "network").Isolates || len(drivers.Of(n, "storage").Parts) > 0
	return !asked && !reliedOn
}

// resetInstead passes over a power-off that the machine cannot take. The flow's next power-on is then a reset.
func (s *step) resetInstead(i *node.Intent, why string) (node.Decision, error) {
	s.switched(node.PowerOff, node.Done{State: node.PowerOn}, why)
	s.history(i.Flow().History, "The machine stays on, and its next boot is a reset: "+why, false)
	i.StaysOn = true
	return operations[i.Verb].done(s, node.Done{})
}
