// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"ferrite/node"
)

// TestMachineOf: one machine has one name, whatever the operator wrote, and the blades of a chassis have several. // S15
func TestMachineOf(t *testing.T) {
	type info = map[string]any
	for _, same := range []struct {
		name  string
		nodes []node.Node
	}{
		{"192.0.2.7:623", []node.Node{
			{DriverInfo: info{"ipmi_address": "192.0.2.7"}},
			{DriverInfo: info{"ipmi_address": "::ffff:c000:207", "ipmi_port": "623"}},
			{DriverInfo: info{"ipmi_address": "bmc7.example"}, Resolved: "192.0.2.7"},
			{DriverInfo: info{"ipmi_address": "BMC7", "ipmi_port": 623.0, "ipmi_bridging": "no", "ipmi_target_address": "0x20"}, Resolved: "192.0.2.7"},
		}},
		{"192.0.2.7:6230", []node.Node{{DriverInfo: info{"ipmi_address": "192.0.2.7", "ipmi_port": 6230.0}, Resolved: "192.0.2.9"}}},
		{"[2001:db8::7]:623", []node.Node{
			{DriverInfo: info{"ipmi_address": "2001:0DB8:0:0::7"}},
			{DriverInfo: info{"ipmi_address": "bmc7.example"}, Resolved: "2001:db8::7"},
		}},
		{"bmc7.example:623", []node.Node{{DriverInfo: info{"ipmi_address": "bmc7.example"}}}},
		{"192.0.2.7:623/7/130", []node.Node{
			{DriverInfo: info{"ipmi_address": "192.0.2.7", "ipmi_bridging": "single", "ipmi_target_channel": "0x07", "ipmi_target_address": "0x82"}},
			{DriverInfo: info{"ipmi_address": "192.0.2.7", "ipmi_bridging": "single", "ipmi_target_channel": 7.0, "ipmi_target_address": 130.0}},
		}},
		{"192.0.2.7:623/7/132", []node.Node{{DriverInfo: info{"ipmi_address": "192.0.2.7", "ipmi_bridging": "single", "ipmi_target_channel": 7.0, "ipmi_target_address": "0x84"}}}},
		{"192.0.2.7:623/0/36/7/132", []node.Node{{DriverInfo: info{"ipmi_address": "192.0.2.7", "ipmi_bridging": "dual", "ipmi_transit_channel": "0", "ipmi_transit_address": "0x24", "ipmi_target_channel": 7.0, "ipmi_target_address": "0x84"}}}},
		{"", []node.Node{{}, {DriverInfo: info{"ipmi_address": ""}}}},
	} {
		for _, n := range same.nodes {
			n.Interfaces = map[string]string{"power": "ipmitool"}
			if got := RealDrivers.MachineOf(&n); got != same.name {
				t.Errorf("%v, %q: machine %q, wanted %q", n.DriverInfo, n.Resolved, got, same.name)
			}
		}
	}
}
