// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package belief

import "ferrite/node"

// When the sync gives up on a node, or an emergency stop switches its machine off, the record loses the fact that the machine was running.
// WantedPower keeps that fact for as long as nobody can have meant the machine to be off. It also keeps a power-off that has failed (P11).

// rememberRunning runs before the record loses its state. It leaves out a machine that somebody has tried to switch off.
func rememberRunning(n *node.Node) {
	unexplained := n.WantedPower == "" && n.KeptOff == nil
	if n.PowerState == node.PowerOn && n.InUse() && unexplained {
		n.WantedPower = node.PowerOn
	}
}

// RanBeforeStop notes whether a machine ran until it was kept off (P15).
func RanBeforeStop(n *node.Node, ran bool) {
	n.WantedPower = ""
	if ran {
		n.WantedPower = node.PowerOn
	}
}

// OffDuringStop notes that somebody wants a machine that is kept off to stay so. That is the last word.
func OffDuringStop(n *node.Node) {
	if n.WantedPower == node.PowerOn {
		n.WantedPower = node.PowerOff
	}
	n.KeptOff.RanIsFinal = true
}

func settleWanted(old, n *node.Node) {
	switch {
	case old.InUse() && !n.InUse():
		n.WantedPower = ""
	case old.InterruptedByStop() && !n.InterruptedByStop(): // it was only listed, and no restore may start it (P15)
		n.WantedPower = ""
	case n.KeptOff != nil: // its own power-offs and its maintenance mean nothing
	case n.InFlow(), asksOff(n):
		n.WantedPower = ""
	case asksOff(old) && n.TargetPowerState == node.PowerOn: // a restore has taken the place of the power-off (P15)
	case asksOff(old) && n.PowerState != node.PowerOff && n.InUse():
		n.WantedPower = node.PowerOff
	case n.WantedPower == node.PowerOn && nobodyReads(n) && !nobodyReads(old):
		n.WantedPower = ""
	case n.WantedPower == node.PowerOff && (n.TargetPowerState == node.PowerOn || !n.InUse()):
		n.WantedPower = ""
	case n.WantedPower == n.PowerState && !n.ErrorIs(node.NoteNotRestored): // that record may be from before the stop's power-off
		n.WantedPower = ""
	}
}

// asksOff reports whether a request or a parent's step is switching the machine off.
func asksOff(n *node.Node) bool {
	byStep := n.Intent != nil && n.Intent.Verb == node.VerbSteps && n.Intent.Switches() == node.PowerOff
	return n.TargetPowerState == node.PowerOff || byStep
}
