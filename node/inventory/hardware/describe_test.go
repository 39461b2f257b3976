// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
)

func TestWhatWasNotReadIsUnknownAndErasesNothing(t *testing.T) {
	const lists = `"interfaces":[{"name":"a"}],"disks":[],"storage_controllers":[],"pci_devices":[{"class":"0x030200","vendor_id":"0x10de","product_id":"0x2330"}]`
	good := inspected(t, `{"CreatedAt":"2026-01-02T00:00:00Z","Inventory":{"system_vendor":{"serial_number":"S"},`+lists+`},
		"PluginData":{"gpus":[{"vendor":"NVIDIA Corporation","model":"NVIDIA H100"}]}}`)
	h100 := []Accelerator{{Vendor: "NVIDIA", Model: "H100"}}
	d := Describe(&node.Node{}, good, nil, nil)
	require.Equal(t, h100, d.Accelerators, "its PCI device is the same GPU")
	require.Equal(t, []string{"components"}, d.Unknown)

	after := func(previous *inventory.Hardware, serial string) *inventory.Hardware {
		h := inspected(t, `{"Inventory":{"system_vendor":{"serial_number":"`+serial+`"},"interfaces":[{"name":"b"}],"disks":[],"storage_controllers":[]},
			"PluginData":{"gpus":[],"unknown_parts":["accelerators"]}}`)
		h.PluginData = h.WithEarlierParts(previous)
		return h
	}
	d = Describe(&node.Node{}, after(after(good, "S"), "S"), nil, nil)
	require.Equal(t, h100, d.Accelerators)
	require.Equal(t, "b", d.NICs[0].Name)
	require.Equal(t, []string{"accelerators: the last inspection could not list them, so they are from that of 2026-01-02"}, d.Missing)

	d = Describe(&node.Node{}, after(good, "another"), nil, nil)
	require.Empty(t, d.Accelerators)
	require.Equal(t, []string{"accelerators", "components"}, d.Unknown)
	require.Equal(t, []string{"disks", "nics", "accelerators", "components"}, Describe(&node.Node{}, nil, nil, nil).Unknown)
}

func TestComponentsJoinBothLists(t *testing.T) {
	f := &inventory.Firmware{
		Components: []inventory.FirmwareComponent{{Component: "nic:1", CurrentVersion: "nil", Model: "CX7"}},
		Inventory:  node.FirmwareInventory{Components: []node.Component{{Name: "bios", Version: "7", Label: "UEFI"}, {Name: "gpu", Version: "9", ReadOnly: true, URI: "/g"}}},
	}
	d := Describe(&node.Node{}, nil, f, nil)
	require.Equal(t, []Firmware{{Component: "bios", Version: "7"}}, d.Firmware)
	require.Equal(t, []Component{
		{Name: "bios", Label: "UEFI", Version: "7"}, {Name: "nic:1", Label: "CX7"}, {Name: "gpu", Version: "9", ReadOnly: true, URI: "/g"},
	}, d.Components)
	require.NotContains(t, d.Unknown, "components")

	f.Inventory.Missing = "firmware inventory: 500"
	report := func(all bool) Report {
		c := NewCensus(drivers)
		c.All = all
		c.Add(&node.Node{Name: "n", Hardware: Summarize(nil, f)}, true)
		return c.Report()
	}
	r := report(true)
	require.Equal(t, r.Groups[:1], report(false).Groups)
	require.Equal(t, NodeRange{1, "n"}, r.Incomplete)
	require.Equal(t, Group{Component: "gpu", Count: 1, ReadOnly: true, Versions: r.Groups[1].Versions}, r.Groups[1])
	require.Equal(t, "9", r.Groups[1].Versions[0].Version)
}
