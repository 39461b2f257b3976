// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/health"
)

// severityOf returns the worse of a resource's own health and that of its parts; "" = both are well or unknown.
func severityOf(o object) string {
	own, parts := health.Severity(o.Text("Status", "Health")), health.Severity(o.Text("Status", "HealthRollup"))
	if health.Worse(parts, own) {
		return parts
	}
	return own
}

// isRated reports whether a resource shows its health, good or bad.
func isRated(o object) bool {
	return o.Text("Status", "Health")+o.Text("Status", "HealthRollup") != ""
}

func statusText(o object) string {
	return "Health " + cmp.Or(o.Text("Status", "Health"), "not shown") + ", HealthRollup " + cmp.Or(o.Text("Status", "HealthRollup"), "not shown")
}

// describe returns the fault of a part by its own health, and whether it has one.
func describe(kind health.Kind, o object) (health.Fault, bool) {
	f := health.Fault{Kind: kind, Condition: health.Degraded, Severity: health.Severity(o.Text("Status", "Health")), Place: placeOf(o), Serial: fact(o, "SerialNumber")}
	if f.Severity == node.HealthCritical {
		f.Condition = health.Failed
	}
	f.Text = strings.TrimSpace(cmp.Or(fact(o, "Name"), o.Text("Id"))+" "+fact(o, "Model")) + ": Health " + o.Text("Status", "Health")
	if state := o.Text("Status", "State"); state != "" {
		f.Text += ", State " + state
	}
	if o.Bool("FailurePredicted") {
		f.Condition, f.Severity, f.Text = health.WillFail, cmp.Or(f.Severity, node.HealthWarning), f.Text+", FailurePredicted"
	}
	if conditions := o.Objects("Status", "Conditions"); len(conditions) > 0 {
		f.Text = cmp.Or(conditions[0].Text("Message"), f.Text)
	}
	return f, f.Severity != ""
}

// placeOf returns the label by which a technician finds a part.
func placeOf(o object) string {
	var info string
	if places := o.Objects("Location"); len(places) > 0 { // older schemas have a list
		info = cmp.Or(fact(places[0], "PartLocation", "ServiceLabel"), fact(places[0], "Info"))
	}
	return cmp.Or(
		fact(o, "PhysicalLocation", "PartLocation", "ServiceLabel"), info, fact(o, "DeviceLocator"), fact(o, "Socket"), fact(o, "Name"), fact(o, "FanName"), o.Text("Id"),
	)
}

var supplyNumber = regexp.MustCompile(`(?i)(?:ps|psu|pws|supply|bay|slot)[ _.#-]*(\d+)`)

// describeSupply adds the number of a power supply, and whether it has lost its input. Its MemberId is no help: that begins at 0 or 1.
func describeSupply(f *health.Fault, o object) {
	if bay := o.Text("Oem", "Hpe", "BayNumber"); bay != "" {
		f.Place = "Bay " + bay
	}
	if m := supplyNumber.FindStringSubmatch(f.Place); m != nil {
		f.Number, _ = strconv.Atoi(m[1]) // too many digits are no number
	}
	volts, measured := o.Number("LineInputVoltage")
	statesLoss := o.Text("LineInputStatus") == "LossOfInput" || o.Text("Oem", "Hpe", "PowerSupplyStatus", "State") == "ACPowerLost"
	if statesLoss || measured && volts == 0 {
		f.Condition = health.InputLost
	}
}

// describeReading says which threshold a value has crossed.
func describeReading(f *health.Fault, x node.Sensor) {
	f.Text = fmt.Sprintf("%s: %.6g %s, %s", x.Name, x.Value, x.Unit, x.Status)
	var high, low bool
	for name, limit := range x.Limits {
		isUpper := strings.HasPrefix(name, "Upper") && limit != 0 // an iLO writes 0 for no threshold
		high = high || isUpper && x.Value >= limit
		low = low || strings.HasPrefix(name, "Lower") && x.Value <= limit
	}
	if high || low || f.Kind != health.Fan {
		f.Condition = health.Crossing(f.Kind, high, low)
	}
}
