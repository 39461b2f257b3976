// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"slices"

	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/gate"
)

// This file asks the gate: for a request before it is committed, and for an effect before it is sent (G1).

// Check asks the gate about some work on a node's machine.
func Check(f *node.Facts, n *node.Node, acts gate.Acts, from gate.Origin) (gate.Pass, []Protection) {
	return check(f, n, acts, from, acts.Has(gate.FlashesAtOnce) && n.Machine.AwaitsProofElsewhere())
}

// check is Check. blind says that neither an agent nor a boot by the node's port shows which machine the work reaches (I5).
func check(f *node.Facts, n *node.Node, acts gate.Acts, from gate.Origin, blind bool) (gate.Pass, []Protection) {
	if acts == gate.Reads { // most messages need no look at other nodes
		return gate.Check[*node.Node](n.UUID, acts, from, nil)
	}

	all := Of(f, n, acts)
	if !blind || !n.Machine.AwaitsProof() {
		all = slices.DeleteFunc(all, func(p Protection) bool { return p.Kind == gate.UnprovenMachine })
	}
	if acts == gate.Starts {
		all = slices.DeleteFunc(all, isRoutineHoldOfChild)
	}
	return gate.Check(n.UUID, acts, from, all)
}

// isRoutineHoldOfChild reports whether p is a child's maintenance that no person has set. The child's power failure,
// for one, may end only when its parent runs again.
func isRoutineHoldOfChild(p Protection) bool {
	ofChild := p.Kind == gate.Maintenance && p.Via == gate.Child
	return ofChild && !p.Of.HasHold(node.HoldOperator) && !p.Of.HasHold(node.HoldBatch)
}

// Obstacles returns the protections that stop a power, provision or delete request, the most serious one first. plan is that of a
// provision request, and nil for any other.
func Obstacles(f *node.Facts, n *node.Node, m node.Msg, plan *flowplan.Plan, from gate.Origin) []Protection {
	_, obstacles := Check(f, n, RequestActs(n, m, plan), from)
	return Unaccepted(m, obstacles)
}

// Unaccepted returns the obstacles whose risk a request has not accepted.
func Unaccepted(m node.Msg, obstacles []Protection) []Protection {
	power, _ := m.(node.SetPower)
	keep, abortsInstaller := m.(node.KeepOff)
	breaksUpdate := power.BreaksUpdate || keep.BreaksUpdate
	return slices.DeleteFunc(obstacles, func(p Protection) bool {
		return map[gate.Kind]bool{gate.OtherUpdate: breaksUpdate, gate.InstallerEnds: abortsInstaller}[p.Kind]
	})
}

// Admit asks the gate about an effect of the node's open operation. A permit needs the pass.
func Admit(f *node.Facts, n *node.Node, e node.Effect) (gate.Pass, []Protection) {
	if !node.Commands(e) {
		return gate.Check[*node.Node](n.UUID, gate.Reads, gate.Accepted, nil)
	}
	if n.Machine.AwaitsProof() && startsInstallerFromCD(f, n, e) { // that need not ask Ferrite before it erases
		return check(f, n, e.Acts.Declared()|gate.Erases, originOf(n.Intent, e), true)
	}
	byBMC := e.Step.Flashes() || n.Intent.OnBMC()
	flashesElsewhere := byBMC && e.Acts.Has(gate.Flashes) && n.Machine.AwaitsProofElsewhere()
	return check(f, n, e.Acts, originOf(n.Intent, e), e.ErasesByBMC() || flashesElsewhere)
}

func startsInstallerFromCD(f *node.Facts, n *node.Node, e node.Effect) bool {
	return e.Acts.Has(gate.SetsBoot|gate.Starts|gate.Reboots) && n.Installing() && f.Drivers.Of(n, "boot").BootMedia
}

// HeldByDoubt reports whether doubt is among some obstacles. It puts a flow on hold, where any other obstacle fails it.
func HeldByDoubt(obstacles []Protection) bool { return Has(obstacles, gate.Doubt) }

// Has reports whether a kind is among some protections.
func Has(protections []Protection, kind gate.Kind) bool {
	return slices.ContainsFunc(protections, func(p Protection) bool { return p.Kind == kind })
}
