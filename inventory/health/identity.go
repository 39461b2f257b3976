// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import "ferrite/node"

// MachineCheck is what a node's record says about the machine at its BMC's address (I3).
type MachineCheck struct {
	Fault Fault // zero = nothing contradicts the record
}

// CheckMachine reads a node's record.
func CheckMachine(n *node.Node) MachineCheck {
	other := n.OtherMachine()
	if other == nil {
		return MachineCheck{}
	}
	f := Fault{ID: "machine", Kind: BMC, Condition: "has another machine", Severity: node.HealthCritical, Serial: other.Serial, Text: other.Brief}
	if other.Tolerated {
		f.Severity = node.HealthWarning
	}
	return MachineCheck{f.bounded()}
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
