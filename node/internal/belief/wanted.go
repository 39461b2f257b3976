// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package belief

import "ferrite/node"

// When the sync gives up on a node, the record loses the fact that its machine was running. WantedPower keeps that fact
// for as long as nobody can have meant the machine to be off. It also keeps a power-off that has failed (P11).

// rememberRunning runs before the record loses its state. It leaves out a machine that somebody has tried to switch off.
func rememberRunning(n *node.Node) {
	if n.PowerState == node.PowerOn && n.WantedPower == "" {
		n.WantedPower = node.PowerOn
	}
}

// RanBeforeStop notes a machine that ran until it was kept off, and cannot be started now (P15).
func RanBeforeStop(n *node.Node) { n.WantedPower = node.PowerOn }

func settleWanted(old, n *node.Node) {
	switch {
	case !n.InUse(), n.InFlow(), asksOff(n), n.KeptOff != nil:
		n.WantedPower = ""
	case asksOff(old) && n.TargetPowerState == node.PowerOn: // a restore has taken the place of the power-off (P15)
		n.WantedPower = ""
	case asksOff(old) && n.PowerState != node.PowerOff:
		n.WantedPower = node.PowerOff
	case n.WantedPower == node.PowerOn && nobodyReads(n):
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
