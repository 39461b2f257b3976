// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import "ferrite/node"

// Signs are what the answer to a power reading says about the machine's health; 0 = there was no such answer.
type Signs uint32

// The signs. Redfish has the first two after Heard, a driver program the last, and IPMI's chassis status the others.
const (
	Heard Signs = 1 << iota
	ReportsWarning
	ReportsCritical
	PowerOverload
	PowerFault
	PowerControlFault
	Intrusion
	DriveFault
	CoolingFault
	OutletOff
)

var signFaults = []struct {
	sign Signs
	Fault
}{
	{ReportsCritical, Fault{ID: "status", Kind: Machine, Condition: "reports critical health", Severity: node.HealthCritical, Text: "Status: Critical"}},
	{ReportsWarning, Fault{ID: "status", Kind: Machine, Condition: "reports a warning", Severity: node.HealthWarning, Text: "Status: Warning"}},
	{PowerOverload, Fault{ID: "overload", Kind: PowerSupply, Condition: "overload", Severity: node.HealthCritical, Text: "Chassis status: power overload"}},
	{PowerFault, Fault{ID: "power", Kind: PowerSupply, Condition: Failed, Severity: node.HealthCritical, Text: "Chassis status: main power fault"}},
	{PowerControlFault, Fault{ID: "control", Kind: PowerSupply, Condition: "did not switch", Severity: node.HealthWarning, Text: "Chassis status: power control fault"}},
	{Intrusion, Fault{ID: "intrusion", Kind: Chassis, Condition: Open, Severity: node.HealthWarning, Text: "Chassis status: intrusion active"}},
	{DriveFault, Fault{ID: "drive", Kind: Disk, Condition: Failed, Severity: node.HealthCritical, Text: "Chassis status: drive fault"}},
	{CoolingFault, Fault{ID: "cooling", Kind: Fan, Condition: Failed, Severity: node.HealthCritical, Text: "Chassis status: cooling or fan fault"}},
	{OutletOff, Fault{ID: "outlet", Kind: PowerSupply, Condition: "outlet is off", Severity: node.HealthWarning, Text: "Only some of the machine's outlets are on. A power-on switches the others."}},
}

// Bad reports whether the BMC signals any trouble.
func (s Signs) Bad() bool { return s&^Heard != 0 }

func (s Signs) faults() (all []Fault) {
	for _, row := range signFaults {
		if s&row.sign != 0 {
			all = append(all, row.Fault)
		}
	}
	return all
}

// Explains reports whether the fault of a part is the likely reason for a sign, which then needs no line of its own.
func (f Fault) Explains(sign Fault) bool {
	switch sign.Kind {
	case Machine:
		return !Worse(sign.Severity, f.Severity)
	case Fan:
		return f.Kind == Fan || f.Kind == Temperature
	case PowerSupply:
		return f.Kind == PowerSupply || f.Kind == Voltage
	default:
		return f.Kind == sign.Kind
	}
}

// Pulse is what the power sync knows about the health of one node.
type Pulse struct {
	UUID    string
	Rev     node.Rev // of the node's record
	Contact Contact  // Untried while the sync leaves the node out
	Signs   Signs
	Events  uint32 // counts the traps and events of its BMC
	Expiry  Expiry

	MaybeLogin bool // its last failure may have been a refused login
}
