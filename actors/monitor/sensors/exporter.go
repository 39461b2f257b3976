// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sensors

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unique"
)

// redfishKinds is what ironic-prometheus-exporter makes of each type of Redfish sensor: a series for its health, with all its fields as
// labels, except those that change with each reading.
var redfishKinds = map[string]struct {
	status   string
	readings []string
}{
	"Temperature": {"baremetal_temperature_status", []string{"reading_celsius"}},
	"Power":       {"baremetal_power_status", []string{"last_power_output_watts", "line_input_voltage"}},
	"Fan":         {"baremetal_fan_status", []string{"reading", "reading_units"}},
	"Drive":       {"baremetal_drive_status", nil},
}

// redfishHealth is in the order of the values of those series.
var redfishHealth = []string{"OK", "Warning", "Critical"}

// exporterSamples returns the exporter's series of a Redfish sensor. system has the Manufacturer, Model and UUID of its machine.
func exporterSamples(kind, id string, fields, system map[string]string) (all []sample) {
	k, known := redfishKinds[kind]
	state := fields["state"]
	if kind == "Drive" && fields["health"] != "" {
		state = cmp.Or(state, "Enabled") // HPE leaves it out, and Ironic fills it in
	}
	if !known || !strings.EqualFold(state, "Enabled") {
		return nil
	}
	labels := map[string]string{"manufacturer": system["Manufacturer"], "model": system["Model"], "redfish_system_uuid": system["UUID"]}
	maps.Copy(labels, fields) // a drive's model replaces that of its machine
	labels["state"], labels["sensor_id"] = state, id
	for _, name := range k.readings {
		delete(labels, name)
	}
	text := labelText(labels)
	if kind == "Temperature" {
		place := strings.ToLower(fields["physical_context"])
		celsius, err := strconv.ParseFloat(fields["reading_celsius"], 64)
		if place == "" || err != nil {
			return nil
		}
		all = append(all, sample{unique.Make("baremetal_temp_" + noWord.ReplaceAllString(place, "_") + "_celsius"), text, celsius})
	}
	if health := slices.Index(redfishHealth, fields["health"]); health >= 0 {
		all = append(all, sample{unique.Make(k.status), text, float64(health)})
	}
	return all
}

// labelText writes labels in the order of their names, each behind a comma.
func labelText(labels map[string]string) unique.Handle[string] {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		b.WriteString("," + name + `="` + escape(labels[name]) + `"`)
	}
	return unique.Make(b.String())
}
