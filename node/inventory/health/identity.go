// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"cmp"
	"slices"

	"ferrite/node"
)

// MachineCheck is what a node's record says about the machine at its BMC's address (I3).
type MachineCheck struct {
	Fault Fault // zero = nothing contradicts the record
}

// CheckMachine reads a node's record, and those of the other nodes that have reached its machine.
func CheckMachine(n *node.Node, intruders []*node.Node) MachineCheck {
	other := n.OtherMachine()
	if other == nil {
		return checkIntruders(n, intruders)
	}
	f := Fault{ID: "machine", Kind: BMC, Condition: "has another machine", Severity: node.HealthCritical, Serial: other.Serial, Text: other.Brief}
	return MachineCheck{f.bounded()}
}

// checkIntruders returns the most urgent finding about a node whose own address is in order.
func checkIntruders(n *node.Node, intruders []*node.Node) MachineCheck {
	intruders = slices.SortedFunc(slices.Values(intruders), func(a, b *node.Node) int { return cmp.Compare(a.UUID, b.UUID) })
	byAgent := slices.IndexFunc(intruders, func(other *node.Node) bool { return runsAgentOf(n, other) })
	byAddress := slices.IndexFunc(intruders, func(other *node.Node) bool {
		return other.OtherMachine() != nil && other.OtherMachine().Holder == n.UUID
	})
	byDisk := slices.IndexFunc(intruders, func(other *node.Node) bool {
		return other.TakenDisk() != nil && other.TakenDisk().Holder == n.UUID
	})

	f := Fault{Kind: Machine, Severity: node.HealthWarning}
	switch {
	case byAgent >= 0:
		f.ID, f.Condition = "foreign agent", "has booted another node's agent"
		f.Text = "It seems to run the ramdisk of " + mention(n, intruders[byAgent]) + ". Check its network cards and its console."
		if n.InUse() && n.Trusts(intruders[byAgent]) { // A6
			f.Severity = node.HealthCritical
		}
	case byAddress >= 0:
		f.ID, f.Condition = "foreign address", "answers at another node's address"
		f.Text = "The BMC's address of " + mention(n, intruders[byAddress]) + " leads to this machine. That node is stopped."
	case n.StrayAgent() != nil:
		f.ID, f.Condition = "stray agent", "was not the one that booted the agent"
		f.Text = "The node's last agent or installer seemed to run on another machine. Check the node's ports."
	case byDisk >= 0 && n.KeepsDisks():
		f = sharedDisk(intruders[byDisk], "also found in another machine")
		f.Text = "The agent of " + mention(n, intruders[byDisk]) + " has listed this disk. That node has stopped before changing it."
	case n.TakenDisk() != nil:
		f = sharedDisk(n, "belongs to another node")
		f.Text = "A step has stopped, because a node in use has this disk. Take it from this machine or protect it, and try again."
	default:
		return MachineCheck{}
	}
	return MachineCheck{f.bounded()}
}

// sharedDisk returns a fault for the disk at which a node has stopped (D4).
func sharedDisk(stopped *node.Node, condition string) Fault {
	return Fault{ID: "shared disk", Kind: Disk, Condition: condition, Severity: node.HealthWarning, Serial: stopped.TakenDisk().ID}
}

// runsAgentOf reports whether the agent of another node has run on n's machine, and n has not switched that since.
func runsAgentOf(n, other *node.Node) bool {
	stray := other.StrayAgent()
	runs := stray != nil && !stray.Since.IsZero()
	return runs && stray.Holder == n.UUID && !n.SwitchedAt().After(stray.Since)
}

// mention names another node only if n's lessee sees it too (A2).
func mention(n, other *node.Node) string {
	if n.Lessee != "" && n.Lessee != other.PlacedOwner {
		return "another node"
	}
	return n.Mention(other)
}

// MachineCheck returns the check that the record's problems stand for.
func (r Record) MachineCheck() MachineCheck {
	for _, p := range r.Problems {
		if p.IsOpen() && p.Source == FromIdentity {
			return MachineCheck{p.Fault}
		}
	}
	return MachineCheck{}
}
