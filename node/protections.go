// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"slices"
	"time"

	"ferrite/node/gate"
)

// This file derives the protections of a machine from the records of its nodes (G2).

// Protection is a reason to leave a machine alone, with the node that has it.
type Protection = gate.Protection[*Node]

// Kin finds the present records of the nodes around a node. It does no IO, and the caller may keep its slices.
type Kin interface {
	// Children returns the nodes whose parent is n.
	Children(n *Node) []*Node
	// SameMachine returns the other nodes that have n's machine.
	SameMachine(n *Node) []*Node
	// SameBMC returns the nodes that have another machine of n's BMC.
	SameBMC(n *Node) []*Node
}

// Protections returns those of a node's machine that may stop some acts; gate.All gives all of them.
func (f *Facts) Protections(n *Node, acts gate.Acts) []Protection {
	all := appendMarks(nil, n, gate.Own)
	own := func(kind gate.Kind, holds bool) {
		if holds {
			all = append(all, Protection{Kind: kind, Via: gate.Own, Of: n})
		}
	}
	own(gate.Doubt, f.Trust.Doubt)
	own(gate.Unread, n.unreadAndAvailable(f.NoMachine))
	own(gate.OurNetwork, f.Wiring.inOwnNetwork(n))
	own(gate.SharedWithNode, f.Shared != "")
	own(gate.TeardownLimit, f.TeardownsTripped && n.InUse())
	if f.Kin == nil {
		return all
	}

	all = appendFed(all, f.Kin, n)
	for _, other := range f.Kin.SameMachine(n) {
		if n.heeds(other) {
			all = append(all, n.marksOfTwin(other)...)
			all = appendFed(all, f.Kin, other)
		}
	}
	if gate.Reaches(gate.Neighbour, acts) { // one BMC may have thousands of virtual machines
		all = f.appendNeighbours(all, n)
	}
	return all
}

// appendMarks adds the protections that a node's record shows by itself.
func appendMarks(all []Protection, n *Node, via gate.Relation) []Protection {
	mark := func(kind gate.Kind, holds bool) {
		if holds {
			all = append(all, Protection{Kind: kind, Via: via, Of: n})
		}
	}
	stage, busy := n.firmwareStage()
	mark(stage, busy)
	mark(gate.Quarantined, n.Quarantined != "")
	mark(gate.Protected, n.Protected)
	mark(gate.InUse, n.Deployed())
	mark(gate.InstallerEnds, n.installerHasWritten())
	mark(gate.NoPowerOff, n.DisablePowerOff)
	mark(gate.Maintenance, n.Maintenance)
	mark(gate.Retired, n.Retired && !n.AwaitsAdoption()) // that mark is a kind of retirement

	losesNothing := via == gate.Child && n.PowerState == PowerOff
	mark(gate.Enrolled, n.AwaitsAdoption() && !losesNothing)
	mark(gate.Suspect, n.Suspect && !losesNothing)
	return all
}

// marksOfTwin returns the protections of another node with n's machine.
func (n *Node) marksOfTwin(other *Node) []Protection {
	if !n.InUse() && !n.Suspect {
		return appendMarks(nil, other, gate.Second)
	}
	marks := appendMarks(nil, other, gate.Peer)
	for k := range marks {
		if marks[k].Kind == gate.Enrolled && n.EnrolledInUse() { // otherwise neither node could switch the machine off
			marks[k].Kind = gate.InUse
		}
	}
	return marks
}

// appendFed adds the protections of the descendants that have their power from a node.
func appendFed(all []Protection, kin Kin, n *Node) []Protection {
	waiting := kin.Children(n)
	if len(waiting) == 0 {
		return all
	}
	seen := map[string]bool{n.UUID: true} // parents may form a cycle
	for len(waiting) > 0 {
		child := waiting[0]
		waiting = waiting[1:]
		if seen[child.UUID] || !child.Fed() {
			continue
		}
		seen[child.UUID] = true
		all = appendMarks(all, child, gate.Child)
		waiting = append(waiting, kin.Children(child)...)
	}
	return all
}

// appendNeighbours adds the work that the node's BMC does for its other machines.
func (f *Facts) appendNeighbours(all []Protection, n *Node) []Protection {
	for _, other := range f.Kin.SameBMC(n) {
		stage, busy := other.firmwareStage()
		if !busy || !n.heeds(other) {
			continue
		}
		all = append(all, Protection{Kind: stage, Via: gate.Neighbour, Of: other})
		if f.Drivers.updatesBMC(other) {
			all = append(all, Protection{Kind: gate.UpdatesBMC, Via: gate.Neighbour, Of: other})
		}
	}
	return all
}

// heeds reports whether another node with the same address has a say about n's machine. Any project can write any address, so a node of
// another project needs a login there (A6).
func (n *Node) heeds(other *Node) bool {
	trusted := other.PlacedOwner == "" || other.PlacedOwner == n.PlacedOwner
	verified := other.ProvisionState != Enroll && other.ProvisionState != Verifying
	return trusted || verified && !other.Unproven
}

// firmwareStage returns how far the work of the node's BMC has come, and whether there is any.
func (n *Node) firmwareStage() (_ gate.Kind, busy bool) {
	hasTask := n.DriverInternalInfo[BMCTaskKey] != nil
	if cmp.Or(n.Paused, n.Intent).busyBMC() || hasTask && n.runningFlow() != nil {
		return gate.Flashing, true
	}
	t, _ := n.BMCTask()
	switch {
	case t.Staged && t.AsksRestart:
		return gate.StagedForRestart, true
	case t.Staged:
		return gate.Staged, true
	default:
		return gate.Guarded, hasTask || n.unfinishedStep() != ""
	}
}

// updatesBMC reports whether the work of a node's BMC may replace the BMC's own firmware.
func (d Drivers) updatesBMC(n *Node) bool {
	i := n.runningFlow()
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

// Mark says since when a node has one of its protections.
type Mark struct {
	Kind  gate.Kind
	Since time.Time
}

// keepMarkTimes runs in every commit. A protection that the record had without a time keeps none.
func (n *Node) keepMarkTimes(old *Node, now time.Time) {
	var buffers [2][4]Protection
	present := appendMarks(buffers[0][:0], n, gate.Own)
	var before []Protection
	if old != nil {
		before = appendMarks(buffers[1][:0], old, gate.Own)
	}
	var marks []Mark
	for _, p := range present {
		kind := p.Kind.About().Kinds[0] // the stages of one protection share a time
		if kind == gate.InUse {         // the provision state has its own
			continue
		}
		isNew := !slices.ContainsFunc(before, func(b Protection) bool { return b.Kind.About().Kinds[0] == kind })
		if since := n.markedSince(kind); isNew {
			marks = append(marks, Mark{kind, now})
		} else if !since.IsZero() {
			marks = append(marks, Mark{kind, since})
		}
	}
	n.Marks = marks
}

// markedSince returns the time of a mark; zero = it is not known.
func (n *Node) markedSince(kind gate.Kind) time.Time {
	for _, m := range n.Marks {
		if m.Kind == kind.About().Kinds[0] {
			return m.Since
		}
	}
	return time.Time{}
}
