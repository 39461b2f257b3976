// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"strings"
	"testing"
)

func TestOptionalHooks(t *testing.T) {
	c := Config{
		Hooks: []string{"$default_hooks", "parse-lldp", "physical-network", "pci-devices", "extra-hardware"}, Networks: []string{"2001:db8::/32:six"},
		PCIAliases: `{"vendor_id":"10DE","product_id":"1","name":"gpu"},{"vendor_id":"10de","product_id":"2","name":"gpu"}`,
	}
	contains(t, process(t, c, sample), "add pci-devices to", `"switch_chassis_id":"11:22:33:aa:bb:cc"`, `"PhysicalNetwork":"six"`)
	contains(t, process(t, c, strings.TrimSuffix(sample, "}")+`,
"pci_devices":[{"vendor_id":"10de","product_id":"1"},{"vendor_id":"10de","product_id":"2"},{"vendor_id":"10de","product_id":"3"},7],
"data":[["disk","sda","size","480"],["disk","sda","wwn","12345678901234567891"],[],1],
"lldp_raw":{"eth1":[[1,"0501c0000201"],[7,"00140004"],[8,"0501c0000202020000000000"],[127,"0080c2010066"],[127,"0080c203006503776562"],
[127,"00120f0405ea"],[127,"00120f030100000007"]]}}`),
		`"capabilities":"a:1,gpu:2"`, `"extra":{"disk":{"sda":{"size":480,"wwn":"12345678901234567891"}}}`,
		`"switch_capabilities_enabled":["Bridge"],"switch_capabilities_support":["Bridge","Router"],"switch_chassis_id":"192.0.2.1","switch_mgmt_addresses":["192.0.2.2"]`,
		`aggregation_enabled":false,"switch_port_link_aggregation_id":7,"switch_port_link_aggregation_support":true`,
		`"switch_port_mtu":1514,"switch_port_untagged_vlan_id":102,"switch_port_vlans":[{"id":101,"name":"web"}]`)
	for _, wrong := range []Config{{Networks: []string{"10.0.0.0/8"}}, {Networks: []string{"2001:db8::/32"}}, {PCIAliases: `{"name":"x"}`}, {Hooks: []string{"accelerators"}}} {
		if wrong.Validate() == nil {
			t.Errorf("%+v is accepted", wrong)
		}
	}
}
