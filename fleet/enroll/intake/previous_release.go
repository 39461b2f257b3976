// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package intake

import (
	"ferrite/internal/cell"
	"ferrite/node"
)

// This file serves nodes that a conductor of 0.5.0 has verified. The next release deletes it.

// compareLate compares the serial number that the verification has left in the record.
func (p *planner) compareLate() {
	expected := node.Text(p.n.DriverInfo[node.ExpectedSerialKey])
	if expected == "" || !p.expectsSerial() {
		return
	}

	if cell.Contradicts(p.a.Serial, p.Outcome.Serial) {
		p.Protection = append(p.Protection, SetMaintenance{Reason: node.WrongSerialReason(p.a.Serial, p.Outcome.Serial), Suspect: true})
		p.Outcome.Held = true
		if !p.a.Manage { // the sender does not expect a comparison
			p.warn("The node was put into maintenance, because its BMC reports another serial number.")
		}
	}
	p.patch(unset("/driver_info/" + node.ExpectedSerialKey))
}
