// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

// onBootDisk returns a machine that was deployed with "smallest", and has got a smaller data disk since.
func onBootDisk() Machine {
	boot := map[string]any{"name": "/dev/sda", "serial": "BOOT", "size": 200e9}
	m := after(Request{RootDisk: "smallest"})
	m.Disks = []any{boot, map[string]any{"name": "/dev/sdb", "serial": "DATA", "size": 100e9}}
	m.InstanceInfo["root_device"] = map[string]any{"serial": "BOOT"}
	m.Root = func(*node.Node) (map[string]any, bool) { return boot, true }
	return m
}

func TestARebuildWritesTheNamedDiskOrRefuses(t *testing.T) { // D3
	asItIs := func(*Machine) {}
	unlisted := func(m *Machine) { m.Disks, m.Root = nil, nil }
	failed := func(m *Machine) { m.ProvisionState = node.DeployFailed }
	fromIronic := func(m *Machine) { m.DriverInternalInfo = nil }
	hinted := func(m *Machine) { m.InstanceInfo["root_device"] = map[string]any{"serial": "NEW"} }
	repaired := func(m *Machine) { m.DriverInternalInfo = after(Request{RootDisk: "BOOT"}).DriverInternalInfo }
	byProperties := func(m *Machine) {
		m.Properties = map[string]any{"root_device": m.InstanceInfo["root_device"]}
		m.InstanceInfo["root_device"] = nil
	}
	recorded := func(marks node.DiskMarks) func(*Machine) { // and the hints point at the data disk
		return func(m *Machine) {
			list := node.DisksOf(m.Disks).Unpack()
			list.Disks[0].Content, list.Disks[0].Marks = node.DiskImage, marks
			m.Machine = &node.KnownMachine{Disks: list.Pack()}
			m.Disks = m.KnownDisks().Devices()
			m.InstanceInfo["root_device"] = map[string]any{"serial": "DATA"}
		}
	}

	for _, c := range []struct {
		change                  func(*Machine)
		choice, serial, refusal string
	}{
		{asItIs, "DATA", "DATA", ""},
		{asItIs, "sdb", "", "now means /dev/sdb"},
		{repaired, "smallest", "", "now means /dev/sdb"},
		{byProperties, "smallest", "", "now means /dev/sdb"},
		{byProperties, "largest", "BOOT", ""},
		{recorded(0), "smallest", "", "now means /dev/sdb"},
		{recorded(0), "largest", "BOOT", ""},
		{recorded(node.DiskMissing), "largest", "", "now means /dev/sdb"},
		{recorded(node.DiskMissing), "DATA", "DATA", ""},
		{asItIs, "smallest", "", "now means /dev/sdb"},
		{fromIronic, "sdb", "", "now means /dev/sdb"},
		{fromIronic, "sda", "BOOT", ""},
		{fromIronic, "data", "DATA", ""},
		{asItIs, "NEW", "", "first set instance_info.root_device"},
		{hinted, "NEW", "NEW", ""},
		{failed, "NEW", "NEW", ""},
		{failed, "sdc", "", "no disk matches"},
		{unlisted, "NEW", "NEW", ""},
		{unlisted, "smallest", "", "by its serial number"},
		{unlisted, "/dev/sda", "", "by its serial number"},
		{unlisted, "<in> A", "", "by its serial number"},
	} {
		m := onBootDisk()
		c.change(&m)
		p, err := Request{Rebuild: true, RootDisk: c.choice}.Plan(Image{}, m)
		if c.refusal != "" {
			require.ErrorContains(t, err, c.refusal, c.choice)
			continue
		}
		require.NoError(t, err, c.choice)
		assert.Equal(t, []Op{{"add", "/instance_info/root_device", map[string]any{"serial": c.serial}}}, p.Patch)
	}
}

func TestARepeatMayNameItsDiskInAnotherWay(t *testing.T) {
	m := onBootDisk()
	requireUnchanged(t, Request{RootDisk: "BOOT"}, m)
	requireUnchanged(t, Request{}, m)
	_, err := Request{RootDisk: "DATA"}.Plan(tiny, m)
	require.ErrorContains(t, err, "differs in root_disk;")

	m.DriverInternalInfo = nil // as after Ironic's verb
	assert.Empty(t, requireUnchanged(t, Request{RootDisk: "BOOT"}, m))
	assert.NotEmpty(t, requireUnchanged(t, Request{RootDisk: "DATA"}, m))

	requireUnchanged(t, Request{RootDisk: "DATA"}, after(Request{RootDisk: "BOOT"}, Request{Rebuild: true, RootDisk: "DATA"}))
}
