// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"ferrite/inventory/health"
	"ferrite/node"
)

// stateWords puts a state of the specification into plain words. Its severity is that of node.Sensor.Judge, unless the row has one.
type stateWords struct {
	state, condition, severity string
}

// brokenWords has the most telling state first: a power supply without input also reports a failure.
var brokenWords = []stateWords{
	{"Power Supply input lost (AC/DC)", health.InputLost, ""},
	{"Power Supply input lost or out-of-range", health.InputLost, ""},
	{"AC lost / Power input lost", health.InputLost, ""},
	{"Power Supply input out-of-range, but present", "input out of range", ""},
	{"Uncorrectable ECC / other uncorrectable memory error", health.Uncorrectable, ""},
	{"Machine Check Exception (Uncorrectable)", health.Uncorrectable, ""},
	{"SM BIOS 'Uncorrectable CPU-complex Error'", health.Uncorrectable, ""},
	{"Parity", health.Uncorrectable, ""},
	{"Bus Uncorrectable Error", health.Uncorrectable, node.HealthCritical},
	{"Bus Fatal Error", health.Uncorrectable, node.HealthCritical},
	{"PCI PERR", health.Uncorrectable, node.HealthCritical},
	{"PCI SERR", health.Uncorrectable, node.HealthCritical},
	{"Thermal Trip", "overheated", ""},
	{"Critical Overtemperature", "overheated", ""},
	{"IERR", "internal error", ""},
	{"FRB1/BIST failure", "failed to start", ""},
	{"FRB2/Hang in POST failure", "failed to start", ""},
	{"FRB3/Processor Startup/Initialization failure (CPU didn't start)", "failed to start", ""},
	{"Soft Power Control Failure", "did not switch", ""},
	{"Power Supply Failure detected", health.Failed, ""},
	{"Power Unit Failure detected", health.Failed, ""},
	{"Memory Scrub Failed (stuck bit)", health.Failed, ""},
	{"Drive Fault", health.Failed, ""},
	{"In Failed Array", "in a failed array", ""},
	{"Fault Status asserted", health.Failed, ""},
	{"battery failed", health.Failed, ""},
	{"Limit Exceeded", health.OutOfRange, ""},
	{"transition to Critical from less severe", health.Failed, ""},
	{"transition to Non-recoverable from less severe", health.Failed, ""},
	{"transition to Critical from Non-recoverable", health.Failed, ""},
	{"transition to Non-recoverable", health.Failed, ""},
	{"Non-redundant (Insufficient Resources)", "too few are working", ""},
	{"Predictive Failure", health.WillFail, ""},
	{"Predictive Failure asserted", health.WillFail, ""},
	{"battery low (predictive failure)", "low", ""},
	{"Correctable ECC / other correctable memory error logging limit reached", health.ManyErrors, ""},
	{"Correctable Memory Error Logging Disabled", health.ManyErrors, node.HealthWarning},
	{"Memory Device Disabled", "disabled", node.HealthWarning},
	{"In Critical Array", "in a degraded array", ""},
	{"Processor Automatically Throttled", "throttled", ""},
	{"Memory Automatically Throttled", "throttled", ""},
	{"Configuration error", "wrong configuration", ""},
	{"Redundancy Lost", health.RedundancyLost, ""},
	{"Redundancy Degraded", health.RedundancyLost, ""},
	{"Redundancy Degraded from Fully Redundant", health.RedundancyLost, ""},
	{"Redundancy Degraded from Non-redundant", health.RedundancyLost, ""},
	{"transition to Non-Critical from OK", health.Degraded, ""},
	{"transition to Non-Critical from more severe", health.Degraded, ""},
	{"transition to Degraded", health.Degraded, ""},
	{"Bus Degraded", health.Degraded, node.HealthWarning},
	{"Sensor failure", "a sensor has failed", ""},
	{"FRU failure", "a part cannot be read", ""},
	{"General Chassis Intrusion", health.Open, node.HealthWarning},
}

// wordsFor returns the most telling of the worst among some states; its severity is "" if none is a fault.
func wordsFor(states []string) (worst stateWords) {
	for _, w := range brokenWords {
		if !slices.ContainsFunc(states, func(s string) bool { return strings.TrimSpace(s) == w.state }) {
			continue
		}
		w.severity = cmp.Or(w.severity, (&node.Sensor{Known: true, States: []string{w.state}}).Judge())
		if health.Worse(w.severity, worst.severity) {
			worst = w
		}
	}
	return worst
}

// kindOfType names the part of a sensor type (IPMI v2.0, table 42-3).
var kindOfType = map[byte]health.Kind{
	0x01: health.Temperature, 0x02: health.Voltage, 0x03: health.PowerSupply, 0x04: health.Fan, 0x05: health.Chassis, 0x07: health.Processor,
	0x08: health.PowerSupply, 0x09: health.PowerSupply, 0x0a: health.Fan, 0x0c: health.Memory, 0x0d: health.Disk,
	0x10: health.Memory, // of the states of "event logging disabled", only the one about memory is a fault
	0x13: health.PCIe, 0x21: health.PCIe, 0x28: health.BMC, 0x29: health.Battery,
}

var kindOfName = func() map[string]health.Kind {
	by := map[string]health.Kind{}
	for code, kind := range kindOfType {
		by[sensorKind(code)] = kind
	}
	return by
}()

const entityPowerSupply = 10

// Examine reads all sensors.
func (d driver) Examine(ctx context.Context, n *node.Node) (health.Findings, error) {
	sensors, err := d.Sensors(ctx, n)
	found := health.Findings{Parts: map[string]bool{}, Partial: len(sensors.Missing) > 0}
	for i := range sensors.All {
		s := &sensors.All[i]
		found.Parts[s.ID] = found.Parts[s.ID] || s.Known
		if f, broken := faultOf(s); broken {
			found.Faults = append(found.Faults, f)
		}
	}
	return found, err
}

// faultOf describes the fault that a sensor shows.
func faultOf(s *node.Sensor) (health.Fault, bool) {
	f := health.Fault{ID: s.ID, Kind: cmp.Or(kindOfName[s.Type], health.Sensor), Place: s.Name}
	var entity, instance int
	_, _ = fmt.Sscanf(s.Entity, "%d.%d", &entity, &instance) // sensor.read has written it
	if w := wordsFor(s.States); w.severity != "" {
		f.Condition, f.Severity, f.Text = w.condition, w.severity, s.ID+": "+strings.Join(s.States, ", ")
	} else if f.Severity = s.Judge(); health.Worse(f.Severity, node.HealthOK) {
		low := strings.HasPrefix(s.Status, "Lower")
		f.Condition, f.Text = health.Crossing(f.Kind, !low, low), fmt.Sprintf("%s: %.6g %s, %s", s.ID, s.Value, s.Unit, s.Status)
	} else {
		return f, false
	}
	if f.Kind == health.PowerSupply && entity == entityPowerSupply && f.Condition != health.RedundancyLost {
		const firstDeviceRelative = 0x60 // IPMI v2.0, section 39.1
		f.Number, f.Place = instance&0x7f%firstDeviceRelative, ""
	}
	return f, s.Known
}
