// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"ferrite/client"
	"ferrite/internal/slow"
	"ferrite/sim/agents"
)

// lossDrives are a boot disk, a data disk, an SD card without a serial number, and two volumes with that of their controller.
var lossDrives = []agents.Drive{
	{Name: "/dev/sda", Model: "Boot", Size: 447 << 30, Serial: "ROOT1", Transport: "sata", Partitions: 2},
	{Name: "/dev/sdb", Model: "MZ7LH3T8", Size: 3840755982336, Serial: "DATA1", WWN: "0x5001", Transport: "sata", Partitions: 1},
	{Name: "/dev/mmcblk0", Model: "Card", Size: 2 << 30, Partitions: 1},
	{Name: "/dev/sdc", Model: "VolumeA", Size: 100 << 30, Serial: "CTRL", Partitions: 11},
	{Name: "/dev/sdd", Model: "VolumeB", Size: 100 << 30, Serial: "CTRL", Partitions: 1},
}

// inspected returns a manageable node with an inventory of lossDrives.
func (r flowRig) inspected(i int) string {
	r.farm.SetDrives(i, lossDrives)
	name := installable(r.t, r.c, r.bmcs, i)
	r.set(name, "/inspect_interface", `"agent"`)
	r.move(name, "inspect", "", "manageable")
	return name
}

func TestTheDisksThatChangeAreThoseOfThePlan(t *testing.T) {
	slow.Test(t, "it waits for a real conductor and agents")
	t.Parallel()
	r := newFlowRig(t, 1, func(c *Config) { c.IPMI.MinCommandInterval, c.Policy.AllowUnmatchedSkips = 0, true })
	u, name := newJobUser(t, r.c), r.inspected(0)
	entries := rapid.SliceOfN(rapid.SampledFrom([]string{
		`{"name":"/dev/sdb"}`, `{"model":"MZ7LH3T8"}`, `{"serial":"DATA1"}`, `{"serial":"DATAl"}`, `{"size":3577}`, `{"size":"< 4"}`, `{"model":"VolumeA"}`, `{"serial":"CTRL"}`,
	}), 0, 2)
	hints := rapid.SampledFrom([]string{`{}`, `{}`, `{"serial":"ROOT1"}`, `{"size":">= 400"}`})
	const mirror = `{"logical_disks":[{"size_gb":"MAX","raid_level":"1","controller":"software","physical_disks":[{"size":100},{"size":100}]}]}`
	r.set(name, "/raid_interface", `"agent"`)
	r.want(204, "PUT", "nodes/"+name+"/states/raid", mirror)
	type request struct{ target, more, end string }
	clean := func(step string) request { return request{"clean", stepsOf("clean", step), "manageable"} }
	next := map[string][]request{
		"manageable": {
			{"provide", "", "available"}, {"provide", "", "available"}, clean("deploy.erase_devices_metadata"), clean("deploy.erase_devices_express"),
			clean("deploy.burnin_disk"), clean("deploy.burnin_cpu"), clean("raid.create_configuration"),
		},
		"available": {{"active", "", "active"}, {"active", stepsOf("deploy", `deploy.erase_devices_metadata,"args":{},"priority":90`), "active"}, {"manage", "", "manageable"}},
		"active":    {{"rebuild", "", "active"}, {"deleted", "", "available"}, {"deleted", "", "available"}},
	}
	// The node lives on from case to case, so the examples are drawn one by one and nothing is shrunk.
	state := "manageable"
	for seed := range 14 {
		q, skip := rapid.SampledFrom(next[state]).Example(seed), strings.Join(entries.Example(seed+100), ",")
		if seed < 3 {
			q = clean([]string{"deploy.erase_devices_metadata", "deploy.burnin_disk", "raid.create_configuration"}[seed])
		}
		r.set(name, "/properties", fmt.Sprintf(`{"root_device":%s,"skip_block_devices":[%s]}`, hints.Example(seed+200), skip))
		r.set(name, "/automated_clean", fmt.Sprint(rapid.IntRange(0, 3).Example(seed+300) != 3))
		r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, r.url, r.sum))
		r.farm.SetDrives(0, lossDrives)
		var args map[string]any
		require.NoError(t, json.Unmarshal([]byte("{"+strings.TrimPrefix(q.more, ",")+"}"), &args))
		g := u.plan(name, "provision", q.target, args).Groups[0]
		if g.Refusal != "" {
			r.want(400, "PUT", "nodes/"+name+"/states/provision", fmt.Sprintf(`{"target":%q%s}`, q.target, q.more))
		} else {
			r.move(name, q.target, q.more, q.end)
			state = q.end
		}
		planned, changed := map[string]string{}, map[string]string{}
		for _, d := range g.Disks {
			if d.Fate != client.DiskSpared {
				planned[d.Name] = d.Fate
			}
		}
		for _, d := range r.farm.Look(0).Drives {
			if len(d.Changes) > 0 {
				changed[d.Name] = map[bool]string{true: client.DiskWritten, false: client.DiskErased}[d.Changes[len(d.Changes)-1] == "write_image"]
			}
		}
		t.Logf("%s%s, skipping [%s]: %v %s", q.target, q.more, skip, planned, g.Refusal)
		require.Equal(t, planned, changed)
	}
}

func TestAnEntryWithoutADiskHoldsTheErasure(t *testing.T) {
	t.Parallel()
	r := newFlowRig(t, 1, func(c *Config) { c.Policy.AutomatedClean = true })
	u, name := newJobUser(t, r.c), r.inspected(0)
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
}
