// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/diskimage"
	"ferrite/node"
)

// withSDCard has two SATA disks and an SD module, and an image of some GiB.
func withSDCard(imageGiB int64) Machine {
	m := machine()
	disk := func(name string, size float64, tran string) any {
		return map[string]any{"name": "/dev/" + name, "size": size * gibibyte, "tran": tran, "serial": "S-" + name}
	}
	m.Disks = []any{disk("sda", 447, "sata"), disk("sdb", 32, "sata"), disk("sdc", 15, "usb")}
	m.Image = diskimage.Content{Seen: true, Format: "qcow2", Size: imageGiB * gibibyte}
	return m
}

func TestEachWayToARootDiskNamesIt(t *testing.T) {
	for _, c := range []struct {
		choice        string
		size          int64
		disk, warning string
	}{
		{"", 2, "/dev/sdc", "is overwritten: /dev/sdc (15 GiB, usb)"},
		{"sdc", 2, "/dev/sdc", "is no local disk"},
		{"smallest", 32, "/dev/sdb", ""},
		{"smallest", 40, "/dev/sda", "does not fit on a smaller local disk"},
	} {
		p, err := Request{RootDisk: c.choice}.Plan(Image{}, withSDCard(c.size))
		require.NoError(t, err, c)
		assert.Contains(t, p.RootDisk, c.disk, c)
		assert.Contains(t, strings.Join(p.Warnings, "\n"), c.warning, c)
	}
}

func TestAnImageMustFitWithItsConfigDrive(t *testing.T) {
	for choice, size := range map[string]int64{"sdc": 16, "sdb": 40, "smallest": 500} {
		_, err := Request{RootDisk: choice}.Plan(Image{}, withSDCard(size))
		require.ErrorContains(t, err, "more than the root disk", choice)
	}
	m, q := withSDCard(32), Request{RootDisk: "sdb", SSHKeys: key}
	_, err := q.Plan(Image{}, m)
	require.ErrorContains(t, err, "the config drive need 32.1 GiB, which is 64 MiB more")
	m.Image.Used = 31 * gibibyte
	_, err = q.Plan(Image{}, m)
	require.NoError(t, err, "the drive has room behind the last partition")
}

func TestOldOrPartialEvidenceOnlyWarns(t *testing.T) {
	for want, change := range map[string]func(*Machine){
		"has been replaced": func(*Machine) {},
		"a RAID volume":     func(m *Machine) { m.TargetRaidConfig = map[string]any{"logical_disks": []any{}} },
		"RAID volume may":   func(m *Machine) { m.Steps = []node.StepSpec{{Interface: "raid", Step: "apply_configuration"}} },
		"a deploy template": func(m *Machine) { m.InstanceInfo = map[string]any{"traits": []any{"CUSTOM_RAID0"}} },
		"the BMC":           func(m *Machine) { m.Disks = []any{map[string]any{"name": "Drive 0", "size": 8e9}} },
	} {
		m := withSDCard(40)
		change(&m)
		warnings, err := m.CheckImage()
		require.NoError(t, err, want)
		require.Len(t, warnings, 1, want)
		assert.Contains(t, warnings[0], want)
	}
	m := withSDCard(40)
	_, err := Request{RootDisk: "sdb"}.Plan(Image{}, m)
	require.ErrorContains(t, err, "more than the root disk", "a disk with that serial number has not grown")
	m.DisksArePresent = true
	_, err = m.CheckImage()
	require.ErrorContains(t, err, "more than the root disk", "the running agent has listed the disks")
}

func TestOnlyAWholeDiskImageNeedsATable(t *testing.T) {
	m := withSDCard(2)
	m.Image.Bare = "an XFS file system"
	_, err := m.CheckImage()
	require.ErrorContains(t, err, "is an XFS file system without a partition table")
	custom := m
	custom.OwnSteps = true
	_, err = Request{}.Plan(Image{}, custom)
	require.NoError(t, err, "the steps of a site may unpack anything")
	m.InstanceInfo = map[string]any{"image_type": "partition", "root_gb": "2"}
	_, err = m.CheckImage()
	require.NoError(t, err)
	m.InstanceInfo["root_gb"] = 1.0
	_, err = m.CheckImage()
	require.ErrorContains(t, err, "raise root_gb")
}

func TestWhatIsSeenReplacesAGuessedFormat(t *testing.T) {
	m, guessed := withSDCard(2), Image{URL: "http://a/noble.img", Format: "raw"}
	p, err := Request{}.Plan(guessed, m)
	require.NoError(t, err)
	assert.Contains(t, p.Patch, Op{"add", "/instance_info/image_disk_format", "qcow2"})
	m.Image = diskimage.Content{}
	p, err = Request{}.Plan(guessed, m)
	require.NoError(t, err)
	assert.Contains(t, p.Warnings[0], "is written unseen")
}

func TestAnAddressOfADeploymentBelongsToTheInstance(t *testing.T) {
	m := machine()
	m.Ports = m.Ports[:1]
	p, err := Request{IP: "192.0.2.7/24"}.Plan(Image{}, m)
	require.NoError(t, err)
	require.Len(t, p.Patch, 1)
	assert.Equal(t, "/instance_info/network_data", p.Patch[0].Path)

	m.ProvisionState, m.InstanceInfo = node.DeployFailed, map[string]any{"network_data": p.Patch[0].Value}
	p, err = Request{SSHKeys: key}.Plan(Image{}, m)
	require.NoError(t, err)
	assert.Equal(t, "ssh 192.0.2.7", p.Connect, "a second attempt keeps it")
}
