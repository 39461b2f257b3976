// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sensors

import (
	"regexp"
	"strconv"
	"strings"
)

// category is how ironic-prometheus-exporter names the sensors of one type.
type category struct {
	prefix, suffix string
	unit           bool // the reading's unit is the end of the name
	label          func(entry string) string
}

// categories are the types that the exporter knows. It omits the others, and so do we.
var categories = map[string]category{
	"management":  {prefix: "baremetal_", label: plainLabel},
	"temperature": {prefix: "baremetal_", suffix: "_celsius", label: plainLabel},
	"system":      {prefix: "baremetal_system_", label: plainLabel},
	"current":     {prefix: "baremetal_", label: plainLabel},
	"version":     {prefix: "baremetal_", label: plainLabel},
	"memory":      {prefix: "baremetal_", label: memoryLabel},
	"power":       {prefix: "baremetal_power_", label: plainLabel},
	"watchdog2":   {prefix: "baremetal_", label: plainLabel},
	"fan":         {prefix: "baremetal_", unit: true, label: fanLabel},
	"voltage":     {prefix: "baremetal_voltage_", unit: true, label: voltageLabel},
}

var (
	digits     = regexp.MustCompile(`[0-9]+`)
	fanNumber  = regexp.MustCompile(`fan[0-9]*[a-z]*`)
	brackets   = regexp.MustCompile(`\(.*\)`)
	volts      = regexp.MustCompile(`[0-9+]v|[0-9+].[0-9*]v`)
	noWord     = regexp.MustCompile(`[^A-Za-z0-9_]`)
	underlines = regexp.MustCompile(`_+`)
)

// plainLabel turns "Inlet Temp (0x5)" into "inlet_temp": no digits and no trailing number.
func plainLabel(entry string) string {
	words := strings.Fields(strings.ToLower(digits.ReplaceAllString(entry, "")))
	if len(words) > 0 {
		words = words[:len(words)-1]
	}
	return strings.ReplaceAll(strings.Join(words, "_"), "-", "_")
}

func memoryLabel(entry string) string {
	l := plainLabel(entry)
	if !strings.Contains(l, "mem") {
		l = "memory_" + l
	}
	return l
}

// fanLabel turns "Fan4B (0x43)" into "fan" and "Fan Redundancy (0x78)" into "fan_redundancy".
func fanLabel(entry string) string {
	e := fanNumber.ReplaceAllString(strings.ToLower(entry), "fan")
	return strings.Join(strings.Fields(brackets.ReplaceAllString(e, "")), "_")
}

// voltageLabel turns "3.3V B PG (0x15)" into "b_pg", and "Voltage 1 (0x6d)", which only repeats the prefix, into "".
func voltageLabel(entry string) string {
	l := plainLabel(volts.ReplaceAllString(strings.ToLower(entry), ""))
	if strings.Contains("baremetal_voltage_", l) {
		return ""
	}
	return l
}

// gauge is the name and the value of a sensor in ironic-prometheus-exporter's words; ok false = it has none there. kind is
// the first word of the type, entry the sensor's id, reading the field "Sensor Reading".
func gauge(kind, entry, reading string) (name string, value float64, ok bool) {
	c, known := categories[strings.ToLower(kind)]
	words := strings.Fields(reading)
	if !known || len(words) == 0 || reading == "No Reading" || reading == "Disabled" {
		return "", 0, false
	}
	switch {
	case len(words) > 1:
		v, err := strconv.ParseFloat(words[0], 64)
		if err != nil {
			return "", 0, false
		}
		value = v
	case reading != "0h": // a discrete sensor with an asserted state
		value = 1
	}
	name = c.prefix + c.label(entry) + c.suffix
	if c.unit && len(words) > 1 {
		name += "_" + strings.ToLower(words[len(words)-1])
	}
	return underlines.ReplaceAllString(noWord.ReplaceAllString(name, "_"), "_"), value, true
}

// redfishGauges are metric and field by the type of a Redfish sensor and, for fans, its unit.
var redfishGauges = map[string]struct{ metric, field string }{
	"Temperature": {"baremetal_temp_celsius", "reading_celsius"},
	"FanRPM":      {"baremetal_fan_rpm", "reading"},
	"FanPercent":  {"baremetal_fan_percent", "reading"},
	"Power":       {"baremetal_power_output_watts", "last_power_output_watts"},
}

func redfishGauge(kind string, fields map[string]string) (name string, value float64, ok bool) {
	g, known := redfishGauges[kind+fields["reading_units"]]
	value, err := strconv.ParseFloat(fields[g.field], 64)
	return g.metric, value, known && err == nil
}
