// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"slices"

	"ferrite/node"
	"ferrite/node/gate"
)

// Restore is what the end of a node's last emergency stop does to its machine (P15). The rules and the plans read the same one.
type Restore struct {
	Starts       bool
	AwaitsParent bool   // it would start, but has its power from a parent that is kept off
	LeftOff      string // why a machine that ran or was at work stays off, and what to do; NODE stands for the node
}

const (
	ranButStaysOff = "The machine ran, but is not started"
	startByHand    = `run "ferrite node power on NODE".`
)

// AfterRestore works that out. Without a stop, it says what a repeated restore does.
func AfterRestore(f *node.Facts, n *node.Node) Restore {
	stillRuns := n.PowerState == node.PowerOn && (n.KeptOff == nil || n.KeptOff.Stage == node.OffWaits)
	switch {
	case n.WantedPower == node.PowerOff && n.KeptOff != nil:
		return Restore{LeftOff: ranButStaysOff + ", because somebody has asked for its power-off or its teardown during the stop."}
	case n.WantedPower != node.PowerOn:
		return Restore{}
	case n.InterruptedByStop():
		return Restore{LeftOff: "The machine is not started, because its work was interrupted. " + wayOn(f, n)}
	case stillRuns, n.WorksOnMachine():
		return Restore{}
	case n.SelfOffs().LeftOff():
		return Restore{LeftOff: "The machine is not started, because it kept switching itself off. Check its cooling, and " + startByHand}
	case n.Maintenance:
		return Restore{LeftOff: ranButStaysOff + ", because its node is in maintenance. To start it, " + startByHand}
	}

	obstacles := besideStop(f, n, gate.Starts)
	switch {
	case slices.ContainsFunc(obstacles, func(p Protection) bool { return p.Kind == gate.KeptOff && p.Via == gate.Parent }):
		return Restore{Starts: true, AwaitsParent: true}
	case len(obstacles) > 0:
		return Restore{LeftOff: ranButStaysOff + ". " + Describe(n, obstacles) + " Then " + startByHand}
	default:
		return Restore{Starts: true}
	}
}

// wayOn gives the advice of whatever would stop a repeat of the work.
func wayOn(f *node.Facts, n *node.Node) string {
	const nextStep = `"ferrite node show NODE" names the next step.`
	switch obstacles := besideStop(f, n, gate.Provisions); {
	case len(obstacles) == 0:
		return nextStep
	case obstacles[0].Kind.IsFirmware(): // the others end with it
		return Describe(n, obstacles[:1])
	default:
		return Describe(n, obstacles) + " Then " + nextStep
	}
}

// besideStop returns the obstacles that are left when the node's own stop has ended.
func besideStop(f *node.Facts, n *node.Node, acts gate.Acts) []Protection {
	_, obstacles := Check(f, n, acts, gate.Operator)
	return slices.DeleteFunc(obstacles, func(p Protection) bool { return p.Kind == gate.KeptOff && p.Via == gate.Own })
}
