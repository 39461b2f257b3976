// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"fmt"
	"strings"
	"testing"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

func TestRootDeviceFollowsTheAgentsHints(t *testing.T) {
	report, err := wire.ParseReport([]byte(`{"root_disk":{"name":"/dev/sda","size":478888853504},"inventory":{"interfaces":[{"mac_address":"52:54:00:00:00:01"}],"disks":[
{"name":"/dev/sda","model":"BOSS","size":478888853504,"rotational":false},{"name":"/dev/vda","model":"Big NVMe","size":3839700762624,"rotational":false}]}}`))
	if err != nil {
		t.Fatal(err)
	}
	for given, want := range map[string]string{
		`{}`:                                    "445 445",
		`{"root_device":{"size":">= 1000"}}`:    "3575 3575",
		`{"root_device":{"rotational":"no"}}`:   "445 445",
		`{"root_device":{"model":"<in> NVMe"}}`: "3575 3575",
		`{"root_device":{"name":"<or> /dev/sdz <or> /dev/vda"}}`:                          "3575 3575",
		`{"root_device":{"rotational":false},"skip_block_devices":[{"name":"/dev/sda"}]}`: "3575 3575",
		`{"skip_block_devices":[{"name":"/dev/sda"}]}`:                                    "3575 3575",
		`{"skip_block_devices":[{"rotational":false}]}`:                                   "0 0",
		`{"root_device":{"size":"< 100"}}`:                                                "hook root-device",
	} {
		properties, _ := wire.DecodeObject([]byte(given))
		got := Config{Hooks: []string{"root-device"}}.Process(inventory.Around{Node: &node.Node{Properties: properties}},
			node.Inspection{Inventory: report.Inventory, PluginData: report.PluginData}, true, nil)
		found := got.Err
		if found == "" {
			found = fmt.Sprint(got.Want.Properties["local_gb"], got.Hardware.PluginData["local_gb"])
		}
		if !strings.HasPrefix(found, want) {
			t.Errorf("%s: found %s, wanted %s", given, found, want)
		}
	}
}

func TestHooksRecordWhatIronicsDo(t *testing.T) {
	got := process(t, Config{Hooks: []string{"$default_hooks", "memory"}}, `{"inventory":{"memory":{"physical_mb":null},"interfaces":[
{"name":"ib0","mac_address":"52:54:00:00:00:0a","client_id":"ff:00:01","ipv6_address":"fe80::1%ib0"},{"name":"ib1","mac_address":"52:54:00:00:00:0c","client_id":"ff:00:02"}]}}`)
	contains(t, got.Ports, `{"client-id":"ff:00:01"}`, `{"client-id":"ff:00:02"}`)
	contains(t, got, `"macs":["52:54:00:00:00:0a","52:54:00:00:00:0c"]`, `"ipv6_address":"fe80::1",`, "memory_mb is not set")
}

func TestUSBLinksToTheBMCGetNoPort(t *testing.T) {
	got := process(t, Config{Hooks: []string{"$default_hooks"}, KeepPorts: "added"}, `{"inventory":{"interfaces":[
{"name":"usb0","mac_address":"BE:3A:F2:B6:05:9F"},{"name":"usb1","mac_address":"0a:00:00:00:00:01","driver":"cdc_ether","ipv4_address":"169.254.0.2"},
{"name":"dongle","mac_address":"0a:00:00:00:00:02","driver":"cdc_ether","ipv4_address":"192.0.2.1"}]}}`)
	if len(got.Ports) != 1 || got.Ports[0].Address != "0a:00:00:00:00:02" {
		t.Errorf("%d ports, error %q: wanted only that of the dongle", len(got.Ports), got.Err)
	}
}

func TestPortsFromTheBMCsListYieldToAddPorts(t *testing.T) {
	report, _ := wire.ParseReport([]byte(sample))
	for mode, want := range map[string]string{"all": "0c ff 0a 0b", "pxe": "ff 0a"} {
		at := machine()
		at.Node.DriverInternalInfo = map[string]any{node.PreCreatedPorts: []any{"52:54:00:00:00:0c"}}
		var got []string
		for _, p := range (Config{Hooks: []string{"$default_hooks"}, AddPorts: mode}).Process(at, node.Inspection{Inventory: report.Inventory}, true, nil).Ports {
			got = append(got, p.Address[15:])
		}
		if strings.Join(got, " ") != want {
			t.Errorf("add_ports %s: ports %v, wanted %s", mode, got, want)
		}
	}
}

func TestPartialInspectionSaysWhatIsMissing(t *testing.T) {
	got := Config{}.Process(machine(), node.Inspection{Inventory: map[string]any{}, Missing: []string{"disks: no licence"}}, false, nil)
	contains(t, got, `"missing":["disks: no licence"]`, "is incomplete")
}

func TestHookCPUs(t *testing.T) {
	const cards = `"interfaces":[{"name":"eth0","mac_address":"52:54:00:00:00:0a"}]`
	cfg := Config{Hooks: []string{"cpus"}}
	contains(t, process(t, cfg, `{"inventory":{"cpu":{"count":48},`+cards+`}}`).Want.Properties, `"cpus":48`)
	contains(t, process(t, cfg, `{"inventory":{"cpu":{"count":0},`+cards+`}}`), "cpus is not set")
}
