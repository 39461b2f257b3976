// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
)

func inspected(t *testing.T, text string) (h *inventory.Hardware) {
	t.Helper()
	require.NoError(t, json.Unmarshal([]byte(text), &h))
	return h
}

func TestAnAgentsInventoryIsDescribed(t *testing.T) {
	h := inspected(t, `{"Inventory":{
"system_vendor":{"manufacturer":"To Be Filled By O.E.M.","product_name":"R640 (SKU=1;ModelName=R640)","serial_number":" S\u001b1 ","firmware":{"version":"2.1"}},
"cpu":{"count":"8"},"memory":{"total":2147483648,"physical_mb":null},
"disks":[{"name":"/dev/nvme0n1","size":512,"rotational":false},{"name":"/dev/sda","size":-1,"rotational":true},7],
"interfaces":[{"name":"a","lldp":[[2,"057031"],[5,"7331"],[]]},{"name":"b","mac_address":"AA"}]},
"PluginData":{"parsed_lldp":{"c":{"switch_chassis_id":"s3"}},"pci_devices":[
{"vendor_id":"1a03","product_id":"2000","class":"030000"},{"vendor_id":"0x10DE","product_id":"0x2330","class":"0x030200"}]}}`)
	d := Describe(&node.Node{}, h, nil, []*inventory.Port{{Address: "aa", LocalLinkConnection: map[string]any{"switch_info": "s2", "port_id": "p2"}}})
	assert.Equal(t, Description{
		Model: "R640", Serial: "S 1", CPUs: 8, MemoryMB: 2048, Missing: []string{},
		Disks:        []Disk{{Name: "/dev/nvme0n1", Size: 512, Type: "nvme"}, {Name: "/dev/sda", Type: "hdd"}, {}},
		NICs:         []NIC{{Name: "a", Switch: "s1", SwitchPort: "p1"}, {Name: "b", MAC: "aa", Switch: "s2", SwitchPort: "p2"}, {Name: "c", Switch: "s3"}},
		Accelerators: []Accelerator{{Vendor: "NVIDIA", PCIID: "10de:2330"}},
		Firmware:     []Firmware{{Component: "bios", Version: "2.1"}},
		Components:   []Component{{Name: "bios", Version: "2.1"}}, Unknown: []string{"components"},
	}, d)

	f := &inventory.Firmware{Nameplate: node.Nameplate{Serial: "BMC"}, Components: []inventory.FirmwareComponent{{Component: "bios", CurrentVersion: "2.2"}}}
	assert.Equal(t, []node.FirmwareVersion{{Component: "bios", Version: "2.2"}}, Summarize(h, f).Firmware)
	f.SetNameplate(node.Nameplate{Board: true, Missing: "no answer"}, time.Time{})
	assert.Equal(t, "BMC", Summarize(h, f).Serial, "a failed reading loses nothing")
	f.SetNameplate(node.Nameplate{Board: true, Serial: "board"}, time.Time{})
	assert.Equal(t, "S 1", Summarize(h, f).Serial)
}

func TestASummaryIsBounded(t *testing.T) {
	long := strings.Repeat("€", 1000)
	f := &inventory.Firmware{Nameplate: node.Nameplate{Vendor: long, Model: long, Serial: long, BMCVersion: "1.00"}}
	for i := range 256 {
		f.Components = append(f.Components, inventory.FirmwareComponent{Component: fmt.Sprint("nic:", i, long), CurrentVersion: long, Model: long})
	}
	s := Summarize(nil, f)
	data, err := json.Marshal(s)
	require.NoError(t, err)
	assert.Less(t, len(data), 5<<10)
	assert.Equal(t, strings.Repeat("€", 26), s.Model)
	assert.Equal(t, "bmc", s.Firmware[0].Component)
}

var drivers = node.Drivers{"flash": {Kinds: []string{"firmware"}}}

func server(name string, state node.State, bmc string) *node.Node {
	return &node.Node{UUID: name, Name: name, ProvisionState: state, Interfaces: map[string]string{"firmware": "flash"}, Hardware: &node.Summary{
		Model: "M",
		Firmware: []node.FirmwareVersion{
			{Component: "bios", Version: "1"}, {Component: "bmc", Version: bmc}, {Component: "nic:1" + name, Version: "5"}, {Component: "nic:2" + name, Version: "5"},
		},
	}}
}

func TestOddVersionsComeFirst(t *testing.T) {
	c := NewCensus(drivers)
	for i, bmc := range []string{"2.10", "2.10", "2.9", "2.9", "3.0"} {
		c.Add(server(fmt.Sprint("n", i), []node.State{node.Active, node.Enroll}[i%2], bmc), true)
	}
	c.Add(&node.Node{UUID: "u"}, true)
	refusals := regexp.MustCompile(` \[(\{Not updated.*?\})?\]\}`)
	assert.Equal(t, "{[{ M bmc  5 [{3.0 1 n4 true 1 n4 1} {2.9 2 n[2-3] true 1 n2 1} {2.10 2 n[0-1] false 1 n0 1}] false} "+
		"{ M bios  5 [{1 5 n[0-4] false 3 n[0,2,4] 3}] false} { M nic  5 [{5 5 n[0-4] false 3 n[0,2,4] 3}] false}] {1 u} {0 }}", refusals.ReplaceAllString(fmt.Sprint(c.Report()), "}"))
}

func TestABriefReportHasAllCountsAndTheFirstNodes(t *testing.T) {
	versions := func(brief bool) (bmc []Version, bios Version, plans int) {
		c := NewCensus(drivers)
		c.Brief, c.Planned = brief, func(*node.Node) string { plans++; return "" }
		for i := 999; i >= 0; i-- {
			c.Add(server(fmt.Sprint("n", i), node.Active, fmt.Sprint(i%2)), true)
		}
		groups := c.Report().Groups
		return groups[0].Versions, groups[1].Versions[0], plans
	}
	full, _, _ := versions(false)
	bmc, bios, plans := versions(true)

	assert.Zero(t, plans)
	assert.Equal(t, Version{Version: "1", Count: 1000, Nodes: "n[0-999]"}, bios)
	for i, v := range bmc {
		assert.Equal(t, 500, v.Count)
		assert.Equal(t, full[i].Nodes[:briefRanges], v.Nodes[:briefRanges])
		assert.Less(t, len(v.Nodes), len(full[i].Nodes)/4)
	}
}

func TestAConfirmationCoversOneInstanceAndOneJob(t *testing.T) { // J6
	n, targets := server("n", node.Active, "1"), []inventory.JobTarget{{UUID: "n"}}
	find := func(string) *node.Node { return n }
	require.NoError(t, Update{}.Admit(drivers, targets, true, find))
	body, err := Update{}.Request(drivers, n, targets[0])
	require.NoError(t, err)
	assert.Contains(t, string(body), `"target":"service"`)

	redeployed := n.Clone()
	redeployed.ProvisionUpdatedAt = time.Unix(1, 0)
	_, err = Update{}.Request(drivers, redeployed, targets[0])
	require.ErrorContains(t, err, "confirm_active")

	require.ErrorContains(t, Update{}.Admit(drivers, targets, false, find), "n: active")
	assert.Nil(t, targets[0].ActiveSince)
}

func TestBadUpdatesAreRefused(t *testing.T) {
	good := Update{"component": "nic:1", "url": "file:///images/a.bin", "wait": 30.0}
	require.NoError(t, good.Check())
	for key, value := range map[string]any{"component": "nic", "url": "a.bin", "checksum": "", "source": []any{}, "wait": 1.5, "disable_ramdisk": "no", "version": "latest", mixedModels: "yes"} {
		require.ErrorContains(t, Update(node.With(good, key, value)).Check(), key)
	}
	require.NoError(t, Update{"component": "psu.slot.1", "url": "http://h/a.bin", "source": "upload"}.Check())
	byBMC := Update{"component": "bios", "url": "ftp://images.example/a.bin"}
	require.NoError(t, byBMC.Check())
	assert.ErrorContains(t, Update(node.With(byBMC, "source", "local")).Check(), "cannot download")
}

func TestAMachineEnrolledInUseIsUpdatedOnlyOnceAdopted(t *testing.T) {
	n, targets := server("n", node.Manageable, "1"), []inventory.JobTarget{{UUID: "n"}}
	n.Retired, n.RetiredReason = true, node.InUsePrefix+"database"
	find := func(string) *node.Node { return n }
	require.ErrorContains(t, Update{}.Admit(drivers, targets, true, find), "n: in use")
	n.ProvisionState = node.Active
	require.NoError(t, Update{}.Admit(drivers, targets, true, find))
}
