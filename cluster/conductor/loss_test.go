// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
)

// lossDrives are a boot disk, a data disk, an SD card without a serial number, and two volumes with that of their controller.
var lossDrives = []agents.Drive{
	{Name: "/dev/sda", Model: "Boot", Size: 447 << 30, Serial: "ROOT1", Transport: "sata", Partitions: 2},
	{Name: "/dev/sdb", Model: "MZ7LH3T8", Size: 3840755982336, Serial: "DATA1", WWN: "0x5001", Transport: "sata", Partitions: 1},
	{Name: "/dev/mmcblk0", Model: "Card", Size: 2 << 30, Partitions: 1},
	{Name: "/dev/sdc", Model: "VolumeA", Size: 100 << 30, Serial: "CTRL", Partitions: 11},
	{Name: "/dev/sdd", Model: "VolumeB", Size: 100 << 30, Serial: "CTRL", Partitions: 1},
}

// inspected returns a manageable node with an inventory of some drives.
func (r flowRig) inspected(i int, drives []agents.Drive) string {
	r.farm.SetDrives(i, drives)
	name := installable(r.t, r.c, r.bmcs, i)
	r.set(name, "/inspect_interface", `"agent"`)
	r.move(name, "inspect", "", "manageable")
	return name
}

func TestAnEntryWithoutADiskHoldsTheErasure(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, func(c *Config) { c.Policy.AutomatedClean = true })
		u, name := newJobUser(t, r.c), r.inspected(0, lossDrives)
		r.set(name, "/properties/skip_block_devices", `[{"size":3577}]`)
		r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"provide"}`, "3577 GiB", "These sizes are rounded")
		r.set(name, "/properties/skip_block_devices", `[{"serial":"DATAl"}]`)
		r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"provide"}`, "DATAl", "DATA1", "allow_unmatched_skip_block_devices")
		r.move(name, "adopt", "", "active")
		g := u.plan(name, "provision", "undeploy", nil).Groups[0]
		require.True(t, g.Lost && !g.ErasesUnknownDisks && len(g.Disks) == 0, "%+v", g)
		r.move(name, "deleted", "", "clean failed", "DATAl", "DATA1", `"power_state":"power off"`)
		require.Equal(t, lossDrives, r.farm.Look(0).Drives)

		r.move(name, "manage", "", "manageable")
		r.set(name, "/driver_info/allow_unmatched_skip_block_devices", "true")
		require.Equal(t, client.PlanDisk{Fate: "erased", Name: "/dev/sdb", Model: "MZ7LH3T8", SizeBytes: 3840755982336, Serial: "DATA1", Transport: "sata"},
			u.plan(name, "provision", "provide", nil).Groups[0].Disks[1])
		r.move(name, "provide", "", "available")

		r.set(name, "/properties/skip_block_devices", `[{"serial":"ROOT1"}]`)
		r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q,"root_device":{"serial":"ROOT1"}}`, r.url, r.sum))
		r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"active"}`, "the root_device hints name /dev/sda")
		r.set(name, "/instance_info", `{}`)

		r.set(name, "/properties/skip_block_devices", `[{"model":"VolumeA"}]`)
		for _, choice := range []string{"", "largest", "ROOT1"} {
			d := client.Deployment{Image: r.url, Checksum: r.sum, RootDisk: choice}
			disks := u.plan(name, "provision", "active", map[string]any{"deployment": d}).Groups[0].Disks
			written := slices.DeleteFunc(disks, func(d client.PlanDisk) bool { return d.Fate != client.DiskWritten })
			d.DryRun = true
			done, err := u.Deploy(t.Context(), name, d)
			require.NoError(t, err)
			require.Len(t, written, 1)
			require.Contains(t, done.RootDisk, written[0].Model, "the plan and the deployment name one disk for %q", choice)
		}
	})
}

func TestWithoutAnInventoryTheRunningAgentListsTheDisks(t *testing.T) { // H1
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, func(c *Config) { c.Policy.AutomatedClean = true })
		r.farm.SetDrives(0, lossDrives)
		name := installable(t, r.c, r.bmcs, 0)
		r.set(name, "/properties/skip_block_devices", `[{"serial":"DATAl"}]`)
		r.move(name, "provide", "", "clean failed", "DATAl", "DATA1", "allow_unmatched_skip_block_devices")
		require.Equal(t, lossDrives, r.farm.Look(0).Drives)

		r.want(202, "DELETE", "nodes/"+name+"/maintenance", "")
		r.move(name, "manage", "", "manageable")
		r.set(name, "/properties/skip_block_devices", `[{"model":"MZ7LH3T8"}]`) // Its partitions have no model.
		r.move(name, "provide", "", "available")
		machine := r.farm.Look(0)
		require.Equal(t, lossDrives[1], machine.Drives[1])
		require.Equal(t, []string{"erase_devices_metadata", "erase_devices"}, machine.Drives[0].Changes)
		require.Equal(t, 2, strings.Count(fmt.Sprint(machine.Commands), "get_hardware_info"), "wanted one in each boot: it can take longer than a permit lasts")
	})
}

func TestAProtectedDiskThatWasReplacedSinceTheInventoryStopsTheErasure(t *testing.T) { // H1
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, func(c *Config) { c.Policy.AutomatedClean = true })
		name := r.inspected(0, lossDrives)
		r.set(name, "/properties/skip_block_devices", `[{"serial":"DATA1"}]`)
		replaced := slices.Clone(lossDrives)
		replaced[1].Serial = "DATA2"
		replaced[1].WWN = "0x5002"
		r.farm.SetDrives(0, replaced)
		r.move(name, "provide", "", "clean failed", "DATA1", "DATA2")
		require.Equal(t, replaced, r.farm.Look(0).Drives)
	})
}

func TestARebuildSparesTheLastDiskOfAnAdoptedMachine(t *testing.T) { // D3
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, func(*Config) {})
		onlyData := []agents.Drive{{Name: "/dev/sda", Size: 4 << 40, Serial: "DATA1", Partitions: 1}}
		r.farm.SetDrives(0, onlyData)
		u, name := newJobUser(t, r.c), installable(t, r.c, r.bmcs, 0)
		r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, r.url, r.sum))
		r.move(name, "adopt", "", "active")

		require.Contains(t, fmt.Sprint(u.plan(name, "provision", "rebuild", nil).Groups[0].Warnings), "not recorded which disk has the system")
		r.move(name, "rebuild", "", "deploy failed", "DATA1", "the root disk may have failed")
		r.move(name, "active", "", "deploy failed", "DATA1", "the root disk may have failed")
		require.Equal(t, onlyData, r.farm.Look(0).Drives)

		r.set(name, "/instance_info/root_device", `{"serial":"DATA1"}`)
		r.move(name, "rebuild", "", "active")
	})
}
