// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import "ferrite/node"

// stayedOff is the fault of a machine in use that has not come back from a power failure (P11) or an emergency stop (P15).
var stayedOff = Fault{
	ID: "off", Kind: Machine, Condition: "in use, but stayed off", Severity: node.HealthCritical,
	Text: `It ran before a power failure or an emergency stop. Start all such machines with "ferrite node power on --select stayed_off=true --wave-size 10 --interval 10s". ` +
		`To leave this one off, request a power off.`,
}

// stayedOffFaults returns the faults of the source FromOutage.
func stayedOffFaults(is bool) []Fault {
	if !is {
		return nil
	}
	return []Fault{stayedOff}
}
