// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/node"
)

// firmwareTree is smallTree with a firmware inventory. Each entry is its ID, a space and its other properties.
func firmwareTree(entries ...string) map[string]any {
	all := smallTree(map[string]any{
		"/redfish/v1/": `{"Systems":</Systems>,"Chassis":</Chassis>,"UpdateService":</u>}`,
		"/u":           `{"FirmwareInventory":</fw>,"MultipartHttpPushUri":"/push"}`,
	})
	var members []string
	for _, entry := range entries {
		id, properties, _ := strings.Cut(entry, " ")
		members, all["/fw/"+id] = append(members, "</fw/"+id+">"), fmt.Sprintf(`{"@odata.id":"/fw/%s","Id":%[1]q,%s}`, id, properties)
	}
	all["/fw"] = `{"Members":[` + strings.Join(members, ",") + `]}`
	return all
}

func versionsIn(x *node.FirmwareInventory) (all []string) {
	for _, c := range x.Components {
		all = append(all, strings.TrimSuffix(c.Name+"="+c.Version+">"+c.Pending, ">"))
	}
	return all
}

func TestComponentsHaveLastingNames(t *testing.T) {
	for want, entries := range map[string][]string{
		"bios=2 bmc=7 disk.bay.0-enclosure.0-1=3": {
			`Installed-159-2__BIOS.Setup.1-1 "Version":"2"`, `Current-159-2__BIOS.Setup.1-1 "Version":"2"`, `Previous-159-1__BIOS.Setup.1-1 "Version":"1"`,
			`Installed-25227-7__iDRAC.Embedded.1-1 "Version":"7"`, `Installed-0-3__Disk.Bay.0:Enclosure.0-1 "Version":"3"`,
		},
		"bios=2 bmc=1 power-supply-bay-1=4 riser=5 riser-2=7 riser-3=6": {
			`1 "Name":"iLO 5","Version":"1"`, `2 "Name":"System ROM","Version":"2"`, `3 "Name":"Redundant System ROM","Version":"1"`,
			`4 "Name":"Power Supply","Version":"4","Oem":{"Hpe":{"DeviceContext":"Bay 1"}}`, `10 "Name":"Riser","Version":"6"`, `9 "Name":"Riser","Version":"5"`,
			`5 "Name":"Riser 2","Version":"7"`,
		},
		"bios=1>2 bmc=3": {
			`UEFI "Version":"1"`, `UEFI-Pending "Version":"2","Status":{"State":"Disabled"}`,
			`BMC-Primary "Version":"3"`, `BMC-Primary-Pending "Version":"-*"`, `BMC-Backup "Version":"2"`,
		},
		"bios=1 cpld=4>5 nic-1=": {
			`BIOS "Version":"1"`, `Staging_BIOS "Version":"1"`, `Golden_BIOS "Version":"0.9"`, `NIC "Version":"nil"`,
			`CPLD "Version":"4 ","Staged":{"Version":"5"}`, `PSU2 "Status":{"State":"Absent"}`,
		},
		"bmc=2": {
			`0a1b2c3d "Name":"Software Inventory","Description":"BMC image","Version":"1","Status":{"State":"Disabled"}`,
			`ffe01234 "Name":"Software Inventory","Description":"BMC image","Version":"2"`,
		},
	} {
		r, _ := treeRig(t, firmwareTree(entries...))
		x := must(r.FirmwareInventory(t.Context(), r.n))
		require.Equal(t, want, strings.Join(versionsIn(x), " "))
		require.Empty(t, x.Missing)
		require.Equal(t, node.WaysKnown|node.MultipartPush, x.Ways)
	}
}

func TestAFirmwareInventorySaysWhatItLacks(t *testing.T) {
	for path, status := range map[string]int{"/u": http.StatusForbidden, "/fw": http.StatusForbidden, "/fw/A": http.StatusForbidden, "/fw/B": http.StatusNotFound} {
		tree := firmwareTree(`A "Version":"1"`, `B "Version":"2"`)
		tree[path] = status
		r, _ := treeRig(t, tree)
		x := must(r.FirmwareInventory(t.Context(), r.n))
		require.Contains(t, x.Missing, "firmware inventory: ", path)
		require.Len(t, x.Components, strings.Count(path, "/")-1, path)
		require.Equal(t, path == "/u", x.Ways == 0, path)
	}
	r, _ := treeRig(t, smallTree(nil))
	require.Equal(t, &node.FirmwareInventory{Ways: node.WaysKnown}, must(r.FirmwareInventory(t.Context(), r.n)), "no update service")
}

func TestAnotherMachinesFirmwareIsNotListed(t *testing.T) {
	tree := firmwareTree(`s.BIOS "Version":"1"`, `t.BIOS "Version":"2"`, `CPLD "Version":"3","RelatedItem":[</t/Bios>]`, `BMC "Version":"4"`)
	tree["/s"] = `{"@odata.id":"/s","PowerState":"On","Boot":{},"Actions":{"#ComputerSystem.Reset":{"target":"/reset"}}}`
	tree["/Systems"], tree["/t"] = `{"Members":[</s>,</t>]}`, tree["/s"]
	r, _ := treeRig(t, tree)
	r.n.DriverInfo["redfish_system_id"] = "/s"
	require.Equal(t, []string{"bios=1", "bmc=4"}, versionsIn(must(r.FirmwareInventory(t.Context(), r.n))))
}

// boardTree is a machine whose own system says nothing about it, beside a baseboard with the processors.
func boardTree() map[string]any {
	tree := firmwareTree()
	tree["/s"] = `{"@odata.id":"/s","PowerState":"On","Boot":{},"Links":{"Chassis":[</c>]},"Actions":{"#ComputerSystem.Reset":{"target":"/reset"}}}`
	tree["/Systems"] = `{"Members":[</s>,</b>]}`
	tree["/b"] = `{"Manufacturer":"NVIDIA","SerialNumber":"board","PartNumber":"694","Processors":</p>,"MemorySummary":{"TotalSystemMemoryGiB":2}}`
	tree["/p"], tree["/p0"], tree["/p1"] = `{"Members":[</p0>,</p1>]}`, `{"Model":"Grace"}`, `{"ProcessorType":"GPU","Name":"Processor","Model":"B200"}`
	tree["/Chassis"] = `{"Members":[</c>,</shelf>]}`
	tree["/c"] = `{"ChassisType":"Component","Model":"BMC module","SerialNumber":"module","Links":{"ComputerSystems":[</s>]}}`
	tree["/shelf"] = `{"ChassisType":"Shelf","Manufacturer":"NVIDIA","Model":"GB200","SerialNumber":"tray","Links":{"ComputerSystems":[</s>]}}`
	return tree
}

func TestIdentityComesFromTheEnclosureOrTheBaseboard(t *testing.T) {
	for shelf, want := range map[any]string{"": "NVIDIA GB200 tray", http.StatusNotFound: "NVIDIA 694 board", http.StatusForbidden: "  "} {
		tree := boardTree()
		if shelf != "" {
			tree["/shelf"] = shelf
		}
		r, _ := treeRig(t, tree)
		p := must(r.Nameplate(t.Context(), r.n))
		require.Equal(t, want, p.Vendor+" "+p.Model+" "+p.Serial)
		require.Equal(t, shelf == http.StatusForbidden, p.Missing != "")
	}
	r, _ := treeRig(t, boardTree())
	require.Equal(t, map[string]any{"cpu_arch": "aarch64", "memory_mb": 2048.0}, r.inspection().Properties)
}

func TestEachGPUCountsOnce(t *testing.T) {
	const (
		function = `{"DeviceClass":"DisplayController","ClassCode":"0X000003","VendorId":"0X10DE","DeviceId":"0X2321"}`
		console  = `{"DeviceClass":"DisplayController","ClassCode":"0x030000","VendorId":"0x1a03","DeviceId":"0x2000"}`
		devices  = `{"ChassisType":"Component","Links":{"PCIeDevices":[</dev>]}}`
	)
	withDevice := func(device, f string) map[string]any {
		return map[string]any{"/c": devices, "/dev": `{` + device + `,"Links":{"PCIeFunctions":[</f>]}}`, "/f": f}
	}
	for name, row := range map[string]struct {
		changes   map[string]any
		processor any
		want      string
		unknown   bool
	}{
		"baseboard":    {want: `[{"model":"B200","pci_id":"","vendor":"NVIDIA"}]`},
		"both":         {changes: withDevice(`"Name":"00_1B_00"`, function), want: `[{"model":"B200","pci_id":"10de:2321","vendor":"NVIDIA"}]`},
		"part number":  {processor: `{"ProcessorType":"GPU","Name":"A100","Model":"900","PartNumber":"900"}`, want: `[{"model":"A100","pci_id":"","vendor":"NVIDIA"}]`},
		"device":       {withDevice(`"Name":"L40","Model":"N/A"`, function), `{}`, `[{"model":"L40","pci_id":"10de:2321","vendor":""}]`, false},
		"blank device": {withDevice(`"Id":"GPU1","Model":"H100"`, `{"VendorId":"0x0000"}`), `{}`, `[{"model":"H100","pci_id":"","vendor":""}]`, false},
		"firmware": {
			map[string]any{"/fw": `{"Members":[</fw/GPU1>,</fw/HGX_FW_GPU_SXM_1>,</fw/HGX_FW_ERoT_GPU_SXM_1>]}`}, `{}`, `[{"model":"","pci_id":"","vendor":""}]`, false,
		},
		"none":       {withDevice(`"Name":"VGA"`, console), `{}`, `[]`, false},
		"no devices": {nil, `{}`, `[]`, true},
		"failure":    {withDevice(`"Name":"VGA"`, console), http.StatusForbidden, `[]`, true},
	} {
		tree := boardTree()
		for path, v := range row.changes {
			tree[path] = v
		}
		if row.processor != nil {
			tree["/p1"] = row.processor
		}
		r, _ := treeRig(t, tree)
		plugin := r.inspection().PluginData
		require.Equal(t, row.want, string(must(json.Marshal(plugin["gpus"]))), name)
		require.Equal(t, row.unknown, strings.Contains(fmt.Sprint(plugin["unknown_parts"]), "accelerators"), name)
	}
}

func TestRawValuesAreNotShownAsFacts(t *testing.T) {
	r, _ := treeRig(t, smallTree(map[string]any{
		"/st": `{"Devices":[{"Model":"Virtual Cdrom Device","CapacityBytes":2048}],"StorageControllers":[{}]}`,
		"/e1": `{"Id":"13","MACAddress":"00:11:22:00:00:01"}`,
		"/c":  `{"NetworkAdapters":</as>}`, "/as": `{"Members":[</a>]}`, "/a": `{"Id":"A","Ports":</ps>}`, "/ps": `{"Members":[</p>,</q>,</r>]}`,
		"/Cards": `{"Members":[</e1>,</e2>]}`, "/e2": `{"Id":"14","MACAddress":"00:11:22:00:00:02"}`,
		"/q": `{"Id":"1","Ethernet":{"AssociatedMACAddresses":["00:11:22:00:00:01"],"LLDPTransmit":{"PortId":"00:11:22:00:00:02"},"LLDPReceive":{"PortId":"q"}}}`,
		"/r": `{"Id":"14","Ethernet":{"AssociatedMACAddresses":["00:11:22:00:00:09"],"LLDPReceive":{"PortId":"r"}}}`,
		"/p": `{"Id":"0","Ethernet":{"AssociatedMACAddresses":["00:11:22:00:00:01"],
			"LLDPReceive":{"ChassisId":"41:42:43:44:45:46","ChassisIdSubtype":"MacAddr","PortId":"31:2F:31:2F:31:3A:34","PortIdSubtype":"IfName"}}}`,
	}))
	x := r.inspection()
	require.Empty(t, x.Inventory["disks"])
	require.Equal(t, map[string]any{
		"13": map[string]any{"switch_chassis_id": "41:42:43:44:45:46", "switch_port_id": "1/1/1:4"},
		"14": map[string]any{"switch_port_id": "q"}, "A/14": map[string]any{"switch_port_id": "r"},
	}, x.PluginData["parsed_lldp"])
}

func TestASimulatedGPUServerIsSeenWhole(t *testing.T) {
	for vendor, mostRequests := range map[string]int{"dell": 72, "ami": 8} { // Dell's previous images are not read, and AMI has $expand
		fleet := simtest.Fleet(t, func(c *sim.Config) {
			c.Hurry, c.Hardware = 100, func(int) sim.Hardware { return sim.Hardware{Serial: "S1"}.AsGPUServer() }
		})
		s := simtest.Redfish(t, fleet, vendor)
		r := &rig{newDriver(t), t, &node.Node{UUID: "U", Driver: "redfish", DriverInfo: s.DriverInfo(0)}, s, s.BMC(0), fleet.BMC(0)}
		require.Len(t, r.inspection().PluginData["gpus"], 8, vendor)
		before := r.bmc.Stats().Requests
		x := must(r.FirmwareInventory(t.Context(), r.n))
		require.Len(t, x.Components, 64, vendor)
		require.Contains(t, versionsIn(x), "hgx_fw_gpu_sxm_8=96.00.89.00.01")
		require.LessOrEqual(t, r.bmc.Stats().Requests-before, mostRequests, vendor)

		ok(t, r.bmc.SetFault(simredfish.NoFirmwareList))
		require.Contains(t, must(r.FirmwareInventory(t.Context(), r.n)).Missing, "500")
		ok(t, r.bmc.SetFault(simredfish.NamelessSystem))
		require.Equal(t, "S1", must(r.Nameplate(t.Context(), r.n)).Serial)
	}
}
