// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node/rootdevice"
)

// Two volumes share the serial number of their controller, and the last disk has none.
const protectedDisks = `[
	{"name": "/dev/sda", "size": 480103981056, "serial": "ROOT1", "model": "Boot"},
	{"name": "/dev/sdb", "size": 3840755982336, "serial": "DATA1", "wwn": "0x5001", "model": "MZ7LH3T8"},
	{"name": "/dev/sdba", "size": 10737418240, "serial": "CTRL", "wwn_with_extension": "0x6001", "model": "Volume A"},
	{"name": "/dev/sdc", "size": 10737418240, "serial": "CTRL", "model": "Volume B"},
	{"name": "/dev/nvme0n1", "size": 10737418240, "model": "Anonymous"}]`

// sparedByAgent returns the disks and partitions that match what the agent is sent. Each disk has the partitions 1 and 12.
func sparedByAgent(t *testing.T, list string, inventory, present []any) (names []string) {
	sent := rootdevice.ForAgent(decode[map[string]any](t, `{"skip_block_devices": `+list+`}`), func() []any { return inventory })
	skip, err := rootdevice.ParseSkipList(sent[rootdevice.SkipKey])
	require.NoError(t, err)
	for _, disk := range rootdevice.AgentDisks(present) {
		name := disk["name"].(string)
		if skip.Skips(disk) {
			names = append(names, name[5:])
		}
		if name == "/dev/nvme0n1" {
			name += "p"
		}
		for _, number := range []string{"1", "12"} {
			if skip.Skips(map[string]any{"name": name + number, "serial": disk["serial"], "wwn": disk["wwn"], "wwn_with_extension": disk["wwn_with_extension"]}) {
				names = append(names, name[5:]+number)
			}
		}
	}
	return names
}

func TestAnEntryCoversThePartitionsOfItsDiskAndNothingElse(t *testing.T) {
	disks := decode[[]any](t, protectedDisks)
	for list, disk := range map[string]string{
		`[{"name": "/dev/sdb"}]`: "sdb", `[{"model": "MZ7LH3T8"}]`: "sdb", `[{"size": "> 3000"}]`: "sdb", `[{"serial": "DATA1"}]`: "sdb",
		`[{"model": "Volume A"}]`: "sdba", `[{"model": "Volume B"}]`: "sdc",
	} {
		assert.Equal(t, []string{disk, disk + "1", disk + "12"}, sparedByAgent(t, list, disks, disks), list)
	}
	assert.Equal(t, []string{"nvme0n1", "nvme0n1p1", "nvme0n1p12"}, sparedByAgent(t, `[{"model": "Anonymous"}]`, disks, disks))
	assert.Equal(t, []string{"sdb", "sdb1", "sdb12"}, sparedByAgent(t, `[{"name": "/dev/sdb"}]`, nil, disks), "without an inventory")
	assert.Empty(t, sparedByAgent(t, `[{"name": "/dev/sdb", "model": "Other"}]`, disks, disks))

	renamed := decode[[]any](t, `[{"name": "/dev/sdd", "serial": "DATA1"}]`)
	assert.Equal(t, []string{"sdd", "sdd1", "sdd12"}, sparedByAgent(t, `[{"name": "/dev/sdb"}]`, disks, renamed))
}

func TestEntriesThatMatchNoDisk(t *testing.T) {
	properties := decode[map[string]any](t, `{"skip_block_devices": [{"volume_name": "data"}, {"serial": "DATAl"}, {"serial": "root1"}, {"size": 3577}, {"name": "/dev/sdb1"}]}`)
	p := rootdevice.Protect(properties, decode[[]any](t, protectedDisks))
	assert.Equal(t, []string{`{"serial":"DATAl"}`, `{"size":3577}`, `{"name":"/dev/sdb1"}`}, p.Unmatched)
	assert.Equal(t, 0, slices.Index(p.Spared, true))
	assert.False(t, p.Unchecked())

	p = rootdevice.Protect(properties, decode[[]any](t, `[{"name": "Physical Disk 0:1:0"}]`))
	assert.Empty(t, p.Unmatched, "a BMC's drives are not what the agent sees")
	assert.True(t, p.Unchecked())
}

func TestArrayMembers(t *testing.T) {
	disks := rootdevice.AgentDisks(decode[[]any](t, protectedDisks))
	for volume, want := range map[string][]bool{
		`{"controller": "software"}`: {true, true, true, true, true},
		`{"controller": "RAID.1"}`:   {false, false, false, false, false},
		`{"controller": "software", "physical_disks": [{"size": 10}, {"size": 10}]}`: {false, false, true, true, false},
	} {
		assert.Equal(t, want, rootdevice.ArrayMembers(decode[map[string]any](t, `{"logical_disks": [`+volume+`]}`), disks), volume)
	}
}

func TestAnEntryMatchesTheListsOfAgent10(t *testing.T) {
	listed := decode[[]any](t, `[{"name": "/dev/sdb", "serial": "['DATA1', None]"}, {"name": "/dev/sdc", "serial": "['DATA12', None]"}]`)
	assert.Equal(t, []string{"sdb", "sdb1", "sdb12"}, sparedByAgent(t, `[{"serial": "DATA1"}]`, nil, listed))
}
