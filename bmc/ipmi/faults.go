// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

const entityPowerSupply = 10

// Examine reads all sensors.
func (d driver) Examine(ctx context.Context, n *node.Node) (health.Findings, error) {
	records, readings, err := d.readAllSensors(ctx, n)
	found := health.Findings{Parts: map[string]bool{}, Witnesses: map[string]bool{}, Partial: len(readings.Missing) > 0}
	for i := range readings.All {
		s, reading := &records[i], &readings.All[i]
		found.Parts[reading.ID] = found.Parts[reading.ID] || reading.Known
		// Fans and voltages have no reading while the machine is off, and many BMCs log that as a crossed threshold.
		own := s.owner == rmcp.BMCAddress && s.channel == 0
		ownThreshold := own && s.reading == eventThreshold
		if reading.Known || ownThreshold {
			found.Witnesses[s.key().String()] = true
		}
		if f, broken := faultOf(s, reading); broken {
			found.Faults = append(found.Faults, f)
		}
	}
	if found.Partial { // the log still has the events of those sensors, which then count without a witness
		found.Gaps = []health.Gap{{What: "some sensor records", Reason: readings.Missing[0], Covered: true}}
	}
	return found, err
}

// worstState judges the asserted states of a discrete sensor.
func (s *sensor) worstState() (worst verdict) {
	for offset := range byte(15) {
		if s.asserted&(1<<offset) == 0 {
			continue
		}
		v := judge(code{s.kind, s.reading, offset})
		explains := v.severity == worst.severity && v.condition == health.InputLost // a supply without input also reports a failure
		if !v.onlyEvent && (explains || health.Worse(v.severity, worst.severity)) {
			worst = v
		}
	}
	return worst
}

// faultOf describes the fault that a sensor shows.
func faultOf(s *sensor, reading *node.Sensor) (health.Fault, bool) {
	f := health.Fault{ID: reading.ID, Kind: cmp.Or(kindOfType[s.kind], health.Sensor), Place: s.name}
	if s.reading == eventThreshold {
		low := strings.HasPrefix(reading.Status, "Lower")
		f.Condition, f.Severity = health.Crossing(f.Kind, !low, low), health.Severity(reading.Judge())
		f.Text = fmt.Sprintf("%s: %.6g %s, %s", reading.ID, reading.Value, reading.Unit, reading.Status)
	} else {
		v := s.worstState()
		f.Kind, f.Condition, f.Severity = v.kind, v.condition, v.severity
		f.Text = reading.ID + ": " + strings.Join(reading.States, ", ")
	}
	if f.Kind == health.PowerSupply && s.entity == entityPowerSupply && f.Condition != health.RedundancyLost {
		const firstDeviceRelative = 0x60 // IPMI v2.0, section 39.1
		f.Number, f.Place = int(s.inst&0x7f%firstDeviceRelative), ""
	}
	return f, reading.Known && f.Severity != ""
}
