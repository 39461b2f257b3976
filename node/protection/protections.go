// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"cmp"
	"slices"

	"ferrite/node"
	"ferrite/node/gate"
)

// This file derives the protections of a machine from the records of its nodes (G2).

// Protection is a reason to leave a machine alone, with the node that has it.
type Protection = gate.Protection[*node.Node]

// Of returns those of a node's machine that may stop some acts; gate.All gives all of them.
func Of(f *node.Facts, n *node.Node, acts gate.Acts) []Protection {
	return slices.DeleteFunc(gather(f, n, acts), func(p Protection) bool { // in maintenance, no power sync ends the wait
		return p.Kind == gate.OtherUpdate && p.Of.Maintenance && p.Of.OutwaitedWrite(f.Now)
	})
}

func gather(f *node.Facts, n *node.Node, acts gate.Acts) []Protection {
	all := AppendMarks(nil, n, gate.Own)
	own := func(kind gate.Kind, holds bool) {
		if holds {
			all = append(all, Protection{Kind: kind, Via: gate.Own, Of: n})
		}
	}
	own(gate.GoesOff, f.MayGoOff(n))
	own(gate.GoesOffStaged, goesOffStaged(f, n))
	own(gate.InstallerRuns, n.InstallerMayRun())
	own(gate.Doubt, f.Trust.Doubt)
	own(gate.Unread, n.UnreadAndAvailable(f.NoMachine))
	own(gate.OurNetwork, f.Wiring.InOwnNetwork(n))
	own(gate.SharedWithNode, f.Shared != "")
	own(gate.TeardownLimit, f.TeardownsTripped && n.InUse())
	if f.Kin == nil {
		return all
	}

	all = appendFed(all, f.Kin, n)
	for _, other := range f.Kin.SameMachine(n) {
		if hasSay(other, n) {
			all = append(all, marksOfTwin(n, other)...)
			all = appendGoesOff(f, all, other, twinRelation(n))
			all = appendFed(all, f.Kin, other)
		}
	}
	for _, parent := range node.Feeders(f.Kin, n) {
		all = appendGoesOff(f, all, parent, gate.Parent)
		if parent.KeptOff != nil {
			all = append(all, Protection{Kind: gate.KeptOff, Via: gate.Parent, Of: parent})
		}
		if parent.InstallerMayRun() {
			all = append(all, Protection{Kind: gate.InstallerRuns, Via: gate.Parent, Of: parent})
		}
	}
	if gate.Reaches(gate.Neighbour, acts) { // one BMC may have thousands of virtual machines
		all = appendNeighbours(f, all, n)
	}
	return all
}

// AppendMarks adds the protections that a node's record shows by itself.
func AppendMarks(all []Protection, n *node.Node, via gate.Relation) []Protection {
	mark := func(kind gate.Kind, holds bool) {
		if holds {
			all = append(all, Protection{Kind: kind, Via: via, Of: n})
		}
	}
	stage, busy := firmwareStage(n)
	mark(stage, busy)
	mark(gate.OtherUpdate, n.SeesOtherWrite())
	mark(gate.KeptOff, n.KeptOff != nil)
	mark(gate.Quarantined, n.Quarantined != "")
	mark(gate.WrongMachine, n.WrongMachine() && !n.OtherMachine().Tolerated)
	mark(gate.NewMachine, n.WrongMachine() && n.OtherMachine().Tolerated)
	mark(gate.UnprovenMachine, n.Machine.AwaitsProof() || n.StrayAgent() != nil)
	mark(gate.Protected, n.Protected)
	mark(gate.InUse, n.Deployed())
	mark(gate.InstallerEnds, n.InstallerHasWritten())
	mark(gate.NoPowerOff, n.DisablePowerOff)
	mark(gate.Maintenance, n.Maintenance)
	mark(gate.Retired, n.Retired && !n.AwaitsAdoption()) // that mark is a kind of retirement

	losesNothing := via == gate.Child && n.PowerState == node.PowerOff
	mark(gate.Enrolled, n.AwaitsAdoption() && !losesNothing)
	mark(gate.Suspect, n.Suspect && !losesNothing)
	return all
}

// Switchers returns the other nodes whose power commands reach a node's machine.
func Switchers(kin node.Kin, n *node.Node) []*node.Node {
	others := node.Feeders(kin, n)
	for _, other := range kin.SameMachine(n) {
		if hasSay(other, n) {
			others = append(others, other)
		}
	}
	return others
}

// appendGoesOff adds that another node is taking the machine's power, or may yet. A node's own operation excludes its other work anyway.
func appendGoesOff(f *node.Facts, all []Protection, other *node.Node, via gate.Relation) []Protection {
	if !other.Intent.CutsPower() && !f.MayGoOff(other) {
		return all
	}
	return append(all, Protection{Kind: gate.GoesOff, Via: via, Of: other})
}

// twinRelation returns how another node with n's machine is related to n.
func twinRelation(n *node.Node) gate.Relation {
	if n.InUse() || n.Suspect {
		return gate.Peer
	}
	return gate.Second
}

// marksOfTwin returns the protections of another node with n's machine.
func marksOfTwin(n *node.Node, other *node.Node) []Protection {
	via := twinRelation(n)
	marks := AppendMarks(nil, other, via)
	if other.WorksOnMachine() {
		marks = append(marks, Protection{Kind: gate.SecondWorks, Via: via, Of: other})
	}
	if via == gate.Second {
		return marks
	}
	for k := range marks {
		if marks[k].Kind == gate.Enrolled && n.EnrolledInUse() { // otherwise neither node could switch the machine off
			marks[k].Kind = gate.InUse
		}
	}
	return marks
}

// appendFed adds the protections of the descendants that have their power from a node.
func appendFed(all []Protection, kin node.Kin, n *node.Node) []Protection {
	for _, child := range node.FedBy(kin, n) {
		all = AppendMarks(all, child, gate.Child)
	}
	return all
}

// appendNeighbours adds the work that the node's BMC does for its other machines.
func appendNeighbours(f *node.Facts, all []Protection, n *node.Node) []Protection {
	for _, other := range f.Kin.SameBMC(n) {
		stage, busy := firmwareStage(other)
		if !busy || !hasSay(other, n) {
			continue
		}
		all = append(all, Protection{Kind: stage, Via: gate.Neighbour, Of: other})
		if UpdatesBMC(f.Drivers, other) {
			all = append(all, Protection{Kind: gate.UpdatesBMC, Via: gate.Neighbour, Of: other})
		}
		if goesOffStaged(f, other) {
			all = append(all, Protection{Kind: gate.GoesOffStaged, Via: gate.Neighbour, Of: other})
		}
	}
	return all
}

// goesOffStaged reports whether a restart of the BMC would begin a write on a machine that is going down. A pending power-off alone
// does not stop a restart, which is the usual cure for a BMC that has failed to switch its machine.
func goesOffStaged(f *node.Facts, n *node.Node) bool {
	if !n.Intent.CutsPower() && !f.MayGoOff(n) {
		return false
	}
	stage, _ := firmwareStage(n)
	return stage == gate.StagedForRestart
}

// hasSay reports whether another node with the same address has a say about n's machine. Any project can write any address, so a node of
// another project needs a login there (A6).
func hasSay(other *node.Node, n *node.Node) bool {
	verified := other.ProvisionState != node.Enroll && other.ProvisionState != node.Verifying
	return n.Trusts(other) || verified && !other.Unproven
}

// firmwareStage returns how far the work of the node's BMC has come, and whether there is any.
func firmwareStage(n *node.Node) (_ gate.Kind, busy bool) {
	hasTask := n.Guard.HasTask()
	if cmp.Or(n.Paused, n.Intent).BusyBMC() || hasTask && n.RunningFlow() != nil {
		return gate.Flashing, true
	}
	t, _ := n.BMCTask()
	switch {
	case t.Staged && t.AsksRestart:
		return gate.StagedForRestart, true
	case t.Staged:
		return gate.Staged, true
	default:
		return gate.Guarded, hasTask || n.UnfinishedStep() != ""
	}
}

// UpdatesBMC reports whether the work of a node's BMC may replace the BMC's own firmware.
func UpdatesBMC(d node.Drivers, n *node.Node) bool {
	i := n.RunningFlow()
	if i != nil && d.StepActs(n, i.Steps[0], false).Has(gate.ResetsBMC) {
		return true
	}
	t, _ := n.BMCTask()
	if t.Component != "" {
		return t.Component == "bmc"
	}
	// The record learns the component from the BMC's answer. If that is lost, only the steps of a running flow still name it.
	answerLost := i == nil && t.Interface() == "firmware"
	return answerLost || t.Interface() == "management"
}
