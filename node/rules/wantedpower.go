// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import "ferrite/node"

// When the power sync gives up on a node, power_state loses the fact that its machine was running. WantedPower keeps that fact for as
// long as nobody can have meant the machine to be off (P11).

// rememberRunning runs before the power sync gives up, or believes a machine after an outage. A machine that somebody has tried to
// switch off is not remembered.
func (s *step) rememberRunning() {
	if n := s.n; n.PowerState == node.PowerOn && n.WantedPower == "" {
		n.WantedPower = node.PowerOn
	}
}

// rememberRebooted runs when a power action has failed. A machine in use that a reboot may have left off is remembered, unless the
// power sync will start it, or the end of its BMC's task.
func (s *step) rememberRebooted(i *node.Intent, m node.Done) {
	n := s.n
	_, guarded := n.KeptBMCTask()
	leftOff := i.Target.IsReboot() && i.Phase == phaseOn && m.State != node.PowerOn
	ran := n.InUse() && s.old.PowerState == node.PowerOn
	if !leftOff || !ran || guarded {
		return
	}

	syncStarts := s.env.Policy.ForcePower && !n.EnrolledInUse()
	if m.State == node.PowerOff && !syncStarts {
		n.PowerState = node.PowerOff
	}
	n.WantedPower = node.PowerOn // keepWantedPower drops it if the record still says on
}

// forgetRunning runs when a person sets maintenance, who may want the machine to stay off.
func (s *step) forgetRunning() {
	if s.n.WantedPower == node.PowerOn {
		s.n.WantedPower = ""
	}
}

// seenRunning forgets a power-off that has failed, once it can no longer take effect.
func (s *step) seenRunning() {
	if !s.env.Facts.MayGoOff(s.n) {
		s.n.WantedPower = ""
	}
}

// keepWantedPower runs in every commit of an existing node.
func (s *step) keepWantedPower() {
	n := s.n
	unread := n.Maintenance && n.Fault != node.FaultPower // anybody may switch the machine by hand meanwhile
	switch {
	case !n.InUse(), n.InFlow(), asksOff(n):
		n.WantedPower = ""
	case asksOff(s.old) && n.PowerState != node.PowerOff:
		n.WantedPower = node.PowerOff
	case n.WantedPower == node.PowerOn && unread:
		n.WantedPower = ""
	case n.WantedPower == node.PowerOff && n.TargetPowerState == node.PowerOn:
		n.WantedPower = ""
	case n.WantedPower == n.PowerState:
		n.WantedPower = ""
	}
}

// asksOff reports whether a request or a parent's step is switching the machine off.
func asksOff(n *node.Node) bool {
	byStep := n.Intent != nil && n.Intent.Verb == node.VerbSteps && n.Intent.Switches() == node.PowerOff
	return n.TargetPowerState == node.PowerOff || byStep
}
