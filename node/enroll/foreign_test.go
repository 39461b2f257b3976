// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node/inventory/hostaddr"
)

func sample(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile("testdata/" + name)
	require.NoError(t, err)
	return string(text)
}

// summary returns the bodies of machines as JSON, with their ports, traits and addresses in short.
func summary(t *testing.T, machines []*Machine) string {
	var all []map[string]any
	for _, m := range machines {
		if config, mac, ok := hostaddr.Read(asObject(m.Body["network_data"])); ok {
			m.Body["network_data"] = fmt.Sprintf("{%v %v %v} on %s", config.IPs, config.Gateways, config.DNS, mac)
		}
		if len(m.Ports) > 0 {
			m.Body["ports"] = m.Ports
		}
		if len(m.Traits) > 0 {
			m.Body["traits"] = m.Traits
		}
		all = append(all, m.Body)
	}
	b, err := json.Marshal(all)
	require.NoError(t, err)
	return string(b)
}

func asObject(value any) map[string]any {
	object, _ := value.(map[string]any)
	return object
}

func TestInventoriesOfOtherToolsAreReadAsTheyAre(t *testing.T) {
	const (
		ipmi    = `"driver": "ipmi", "driver_info": {"ipmi_username": "admin", "ipmi_password": "default", "ipmi_address": `
		redfish = `"driver": "redfish", "driver_info": {"redfish_username": "admin", "redfish_password": "default", "redfish_address": `
		held    = `"maintenance": true, "retired": true, "retired_reason": "In use when it was enrolled: `
	)
	for name, want := range map[string]struct{ machines, warnings string }{
		"netbox.csv": {`[{"name": "db1", ` + ipmi + `"192.0.2.1"}, ` + held + `Active in NetBox", "extra": {"tenant": "Shop", "site": "AMS1", "rack": "R07",
			 "role": "Server", "manufacturer": "Acme", "model": "X200", "ip": "198.51.100.1/24", "serial": "S1", "unit": "12", "netbox_owner": "Platform"}},
			{"name": "db2", ` + ipmi + `"192.0.2.2"}, "extra": {"site": "AMS1", "rack": "R07", "role": "Server", "unit": "13.5"}}]`, `line 4: left out.*"comments".*:2: in use`},
		"netbox.json": {`[{"name": "db1", ` + ipmi + `"2001:db8::1"}, ` + held + `offline in NetBox",
			"extra": {"site": "AMS1", "model": "X200", "unit": "12", "netbox_id": "7"}}]`, "in use"},
		"bifrost.yml": {`[{"name": "db1", "driver": "ipmi", "driver_info": {"ipmi_address": "192.0.2.1", "ipmi_username": "root", "ipmi_password": "0123"},
			 "ports": [{"address": "52:54:00:00:00:01"}, {"address": "52:54:00:00:01:01"}], "properties": {"memory_mb": "4096", "local_gb": "100"},
			 "network_data": "{[198.51.100.1/24] [] [198.51.100.53]} on 52:54:00:00:01:01"},
			{"name": "db2", ` + redfish + `"https://192.0.2.2", "deploy_kernel": "http://192.0.2.9/ipa.kernel",
			 "deploy_ramdisk": "http://192.0.2.9/own.initramfs"}, "ports": [{"address": "52:54:00:00:00:02"}],
			 "extra": {"ip": "198.51.100.2"}}]`, "does not show which machines are in use.*:2: prefix is not given.*VLAN"},
		"instackenv.json": {`[{"name": "node-192-0-2-1-6230", "driver": "ipmi", "ports": [{"address": "52:54:00:00:00:01"}],
			 "driver_info": {"ipmi_address": "192.0.2.1", "ipmi_port": "6230", "ipmi_username": "root", "ipmi_password": "hunter2"},
			 "properties": {"cpus": "4", "memory_mb": 6144, "capabilities": "boot_mode:uefi,profile:compute", "root_device": {"serial": "1234"}}},
			{"name": "db2", ` + redfish + `"192.0.2.2:8443"}, "properties": {"capabilities": "boot_mode:bios"},
			 "ports": [{"address": "52:54:00:00:00:02", "physical_network": "ctlplane"}]}]`, `does not show which.*:4: the driver redfish replaces pm_type "ilo"`},
		"maas.json": {`[{"name": "db1", "driver": "ipmi", ` + held + `Deployed in MAAS", "extra": {"maas_system_id": "aaa111"}, "traits": ["CUSTOM_FAST_DISK"],
			 "driver_info": {"ipmi_address": "192.0.2.1", "ipmi_username": "maas", "ipmi_password": "hunter2", "ipmi_priv_level": "OPERATOR", "ipmi_hex_kg_key": "6b6579"},
			 "properties": {"cpu_arch": "x86_64", "cpus": 8, "memory_mb": 16384, "root_device": {"serial": "S1"}},
			 "ports": [{"address": "52:54:00:00:01:01", "pxe_enabled": true}, {"address": "52:54:00:00:00:01", "pxe_enabled": false}],
			 "network_data": "{[198.51.100.1/25] [198.51.100.126] []} on 52:54:00:00:01:01"},
			{"name": "db2", "driver": "redfish", "extra": {"maas_system_id": "bbb222"}, "driver_info": {"redfish_address": "192.0.2.2",
			 "redfish_username": "maas", "redfish_password": "two", "redfish_system_id": "/redfish/v1/Systems/1"}}]`, `line 8: left out.*"lxd".*MAAS must stop`},
		"metal3.yaml": {`[{"name": "db1", "driver": "ipmi", ` + held + `provisioned in Metal3", "automated_clean": false, "ports": [{"address": "52:54:00:00:00:01"}],
			 "driver_info": {"ipmi_address": "192.0.2.1", "ipmi_port": "6230", "ipmi_username": "root", "ipmi_password": "hunter2"},
			 "properties": {"capabilities": "boot_mode:bios", "root_device": {"by_path": "s== /dev/disk/by-path/pci-1", "size": ">= 100", "rotational": "false"}}},
			{"name": "db2", "driver": "redfish", "boot_interface": "redfish-virtual-media", "properties": {"capabilities": "boot_mode:uefi"},
			 "driver_info": {"redfish_address": "http://[2001:db8::2]:8000", "redfish_system_id": "/redfish/v1/Systems/1", "redfish_username": "west",
			  "redfish_password": "007", "redfish_verify_ca": false}}]`, "Metal3 must stop.*without a status"},
	} {
		t.Run(name, func(t *testing.T) {
			machines, err := planFile(t, "stdin", sample(t, name))
			require.NoError(t, err)
			assert.JSONEq(t, want.machines, summary(t, machines))
			warnings := strings.Join(Warnings(machines), " ")
			assert.Regexp(t, want.warnings, warnings)
			assert.NotContains(t, warnings, "hunter2")
		})
	}
}

func TestOnlyAStatusThatMeansFreeLeavesAMachineUnprotected(t *testing.T) {
	for _, row := range [][3]string{
		{"netbox.csv", "Staged", "Aktiv"},
		{"netbox.csv", "Staged", ""},
		{"maas.json", `"Ready"`, `"Broken"`},
		{"maas.json", `"Ready"`, `"Ready", "locked": true`},
		{"metal3.yaml", "online: true", "externallyProvisioned: true"},
		{"metal3.yaml", "online: true", "image: {url: x}"},
		{"metal3.yaml", "online: true", "consumerRef: {name: x}"},
	} {
		machines, err := planFile(t, row[0], strings.Replace(sample(t, row[0]), row[1], row[2], 1))
		require.NoError(t, err, row)
		assert.Equal(t, "in use", machines[1].Unverified(), row)
	}
}

func TestWhatCannotBeTranslatedIsRefused(t *testing.T) {
	edit := func(name, from, to string) string { return strings.Replace(sample(t, name), from, to, 1) }
	refused(t, "stdin", map[string]string{
		edit("metal3.yaml", "deviceName", "device"):                 `line 4: spec.rootDeviceHints has the unknown hint "device"`,
		edit("metal3.yaml", "aHVudGVyMgo=", "hunter2"):              "data.password of the host's Secret is not text in base64",
		edit("metal3.yaml", "192.0.2.1", "root:hunter2@192.0.2.1"):  "wanted a URL without a login",
		edit("metal3.yaml", "redfish-virtualmedia", "irmc"):         `the scheme "irmc"`,
		edit("netbox.json", `"next": null`, `"next": "?offset=50"`): "one page of a longer list",
		edit("netbox.csv", "OOB IP", "Other"):                       "no machine can be enrolled: line 2 and 2 more: left out, because the device has no OOB IP",
		edit("bifrost.yml", "vlan_id", "root_disk"):                 `unknown column "root_disk"`,
		edit("instackenv.json", "hunter2", "********"):              "masked",
		"name,bmc,ipmi_hex_kg_key\na1,192.0.2.1,******":             "ipmi_hex_kg_key",
	})
}

func TestAHostWithoutHintsKeepsTheRootDiskThatMetal3Chose(t *testing.T) {
	text := sample(t, "metal3.yaml")
	machines, err := planFile(t, "stdin", text)
	require.NoError(t, err)
	assert.Contains(t, strings.Join(machines[1].Warnings, " "), "smallest disk")

	machines, err = planFile(t, "stdin", text+"status: {provisioning: {state: available, rootDeviceHints: {deviceName: /dev/sda}}}\n")
	require.NoError(t, err)
	assert.Contains(t, summary(t, machines[1:]), `"root_device":{"name":"s== /dev/sda"}`)
}

func TestARetiredMachineKeepsTheMarkOfItsUse(t *testing.T) {
	machines, err := planFile(t, "a.csv", "name,bmc,in_use,retired_reason\na1,192.0.2.1,database,old")
	require.NoError(t, err)
	assert.Equal(t, "In use when it was enrolled: database; old", machines[0].Body["retired_reason"])
}
