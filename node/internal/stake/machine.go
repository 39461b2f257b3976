// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stake

import (
	"slices"

	"ferrite/node"
)

// Sighting is what a BMC or an agent shows of a machine, with the records that it is held against.
type Sighting struct {
	node.Identity              // by the BMC
	node.Signs                 // by either
	Agent         *AgentReport // nil = the BMC has answered

	Node    *node.Node
	Ports   []string     // the MAC addresses that identify the node
	Holders []*node.Node // other nodes that have a value of this machine, or of the node's own
	Drivers node.Drivers
}

// Reason says why another board is taken for a repair. It completes a sentence for the node's history.
type Reason string

// The reasons.
const (
	ShowsPart        Reason = "it has a port or a disk of this node"
	IsOff            Reason = "it is switched off, and no other node has it"
	FollowsUpdate    Reason = "it follows an update by Ferrite"
	FollowsNotice    Reason = "it follows a maintenance"
	FollowsCompanion Reason = "another node of this machine has it already"
	NotVerified      Reason = "the node was not verified yet"
)

// Machine says whose machine has been seen (I5, D1).
func Machine(s Sighting) Verdict {
	if s.Agent != nil {
		return newAgentSighting(s).verdict()
	}
	return newBMCSighting(s).verdict()
}

// ShowsPort reports whether the machine has the card of one of the node's ports.
func (s *Sighting) ShowsPort() bool { return overlap(s.Ports, s.Cards) }

// evidence is what one kind of fact says about a machine.
type evidence uint8

const (
	silent evidence = iota
	agrees
	differs
)

// compare holds what a machine shows against a record. One value in common is enough.
func compare[T comparable](recorded, shown []T) evidence {
	switch {
	case overlap(recorded, shown):
		return agrees
	case len(recorded) > 0 && len(shown) > 0:
		return differs
	default:
		return silent
	}
}

func overlap[T comparable](a, b []T) bool {
	return slices.ContainsFunc(a, func(x T) bool { return slices.Contains(b, x) })
}

// companions reports whether two nodes that show one identity share their machine on purpose. The gate guards those (G2).
func (s *Sighting) companions(a, b *node.Node) bool {
	d := s.Drivers
	if a.ParentNode == b.UUID || b.ParentNode == a.UUID {
		return true
	}
	if d.SourceOf(a) != d.SourceOf(b) {
		return d.HostOf(a) == d.HostOf(b)
	}
	return d.MachineOf(a) != "" && d.MachineOf(a) == d.MachineOf(b)
}

// heeds reports whether another node's record may stop this one. Another project's counts only against a value that contradicts this
// node's own record, or if this node has no owner (A6).
func (s *Sighting) heeds(other *node.Node, contradicts bool) bool {
	return contradicts || s.Node.PlacedOwner == "" || s.Node.Trusts(other)
}

// Occupied reports whether somebody uses a node's machine, may do so, or is about to.
func Occupied(n *node.Node) bool {
	installs := n.InFlow() && n.TargetProvisionState == node.Active
	return n.InUse() || n.Suspect || installs
}

// gaveUp reports whether a node's board may have become a spare part.
func gaveUp(n *node.Node) bool {
	idle := !Occupied(n) && !n.InFlow() && n.BMCBusy() == ""
	deadBMC := n.Fault == node.FaultPower && n.PowerState == node.PowerUnknown // a wrong power state sets that fault too
	return idle && (n.Retired || deadBMC)
}

// takenFrom names the holder that has the most to lose.
func takenFrom(holders ...*node.Node) Verdict {
	return Verdict{Row: Taken, Holder: holders[max(0, slices.IndexFunc(holders, Occupied))]}
}

// those returns the nodes that have some property.
func those(nodes []*node.Node, has func(*node.Node) bool) (found []*node.Node) {
	for _, n := range nodes {
		if has(n) {
			found = append(found, n)
		}
	}
	return found
}
