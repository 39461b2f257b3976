// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sensors

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestRedfishSensorsHaveTheExportersSeries(t *testing.T) {
	type fields = map[string]string
	system := fields{"Manufacturer": "Acme", "Model": "R1", "UUID": "u"}
	const id = `redfish_system_uuid="u",sensor_id="s",state="Enabled"`
	for _, row := range []struct {
		kind   string
		fields fields
		want   []string
	}{
		{"Temperature", fields{"state": "Enabled", "health": "Warning", "physical_context": "CPU", "reading_celsius": "41"}, []string{
			`baremetal_temp_cpu_celsius,health="Warning",manufacturer="Acme",model="R1",physical_context="CPU",` + id + " 41",
			`baremetal_temperature_status,health="Warning",manufacturer="Acme",model="R1",physical_context="CPU",` + id + " 1",
		}},
		{"Fan", fields{"state": "Enabled", "health": "Critical", "reading": "0", "reading_units": "RPM"}, []string{
			`baremetal_fan_status,health="Critical",manufacturer="Acme",model="R1",` + id + " 2",
		}},
		{"Power", fields{"state": "Enabled", "health": "OK", "line_input_voltage": "230"}, []string{
			`baremetal_power_status,health="OK",manufacturer="Acme",model="R1",` + id + " 0",
		}},
		{"Drive", fields{"health": "OK", "model": `3.5"`}, []string{`baremetal_drive_status,health="OK",manufacturer="Acme",model="3.5\"",` + id + " 0"}},
		{"Temperature", fields{"state": "Enabled", "health": "OK", "reading_celsius": "41"}, nil},
		{"Fan", fields{"state": "Absent", "health": "Critical"}, nil},
		{"Fan", fields{"Sensor Reading": "9960 (+/- 120) RPM", "Status": "ok"}, nil},
	} {
		var got []string
		for _, s := range exporterSamples(row.kind, "s", row.fields, system) {
			got = append(got, fmt.Sprint(s.metric.Value(), s.labels.Value(), " ", s.value))
		}
		assert.Equal(t, row.want, got)
	}
}
