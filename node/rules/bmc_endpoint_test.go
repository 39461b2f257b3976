// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"ferrite/node"
)

// TestEndpoint: one BMC has one spelling, whatever the operator wrote. // S15
func TestEndpoint(t *testing.T) {
	for _, c := range []struct {
		power string
		info  map[string]any
		want  string
	}{
		{"ipmitool", map[string]any{"ipmi_address": "192.0.2.7"}, "192.0.2.7:623"},
		{"ipmitool", map[string]any{"ipmi_address": " 192.0.2.7 ", "ipmi_port": "0623"}, "192.0.2.7:623"},
		{"ipmitool", map[string]any{"ipmi_address": "::ffff:192.0.2.7", "ipmi_port": 623.0}, "192.0.2.7:623"},
		{"ipmitool", map[string]any{"ipmi_address": "192.0.2.7", "ipmi_port": 6230.0}, "192.0.2.7:6230"},
		{"ipmitool", map[string]any{"ipmi_address": "2001:DB8:0::1"}, "[2001:db8::1]:623"},
		{"ipmitool", map[string]any{"ipmi_address": "[2001:DB8:0::1]"}, "[2001:db8::1]:623"},
		{"ipmitool", map[string]any{"ipmi_address": "BMC7.example."}, "bmc7.example:623"},
		{"ipmitool", map[string]any{"ipmi_address": ""}, ""},
		{"ipmitool", map[string]any{"ipmi_address": 7.0}, ""},
		{"ipmitool", nil, ""},
		{"fake", map[string]any{"ipmi_address": "192.0.2.7"}, ""},
	} {
		if got := RealDrivers.Endpoint(&node.Node{Interfaces: map[string]string{"power": c.power}, DriverInfo: c.info}); got != c.want {
			t.Errorf("%s %v is at %q, wanted %q", c.power, c.info, got, c.want)
		}
	}
}

// A BMC that is given by URL has the same spelling as one that is not.
func TestEndpointOfAURL(t *testing.T) {
	d := node.Drivers{"web": {Kinds: []string{"power"}, Reach: node.Reach{Address: "web_address", URL: true, DefaultPort: "443"}}}
	for address, want := range map[string]string{
		"192.0.2.7": "192.0.2.7:443", "https://BMC7.example./redfish/v1": "bmc7.example:443", "https://192.0.2.7:08443/": "192.0.2.7:8443",
		"HTTP://192.0.2.7": "192.0.2.7:80", "bmc7.example:8443": "bmc7.example:8443", "https://[2001:DB8:0::1]:8443": "[2001:db8::1]:8443",
		"https://[2001:db8::1]": "[2001:db8::1]:443", "2001:db8::1": "[2001:db8::1]:443", "https://": "", "": "",
	} {
		if got := d.Endpoint(&node.Node{Interfaces: map[string]string{"power": "web"}, DriverInfo: map[string]any{"web_address": address}}); got != want {
			t.Errorf("%q is at %q, wanted %q", address, got, want)
		}
	}
}
