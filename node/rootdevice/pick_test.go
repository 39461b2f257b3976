// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestPickGivesHintsForExactlyOneDisk(t *testing.T) {
	var disks []any
	require.NoError(t, json.Unmarshal([]byte(`[
		{"name": "/dev/sda", "size": 1e9, "serial": "STICK"},
		{"name": "/dev/sdb", "size": 1e11, "serial": "KEPT"},
		{"name": "/dev/sdc", "size": 2e11, "serial": " S4EV 1 ", "model": "BOSS VD"},
		{"name": "/dev/nvme0n1", "size": 9e11, "serial": "SAME", "wwn": "eui.1"},
		{"name": "/dev/nvme0n2", "size": 9e11, "serial": "same", "wwn": ["eui.2"]},
		{"name": "/dev/sdd", "size": 3e11, "serial": "<in> S4EV", "by_path": "/dev/disk/by-path/d"},
		{"name": "/dev/sde", "size": 3e11, "serial": "None"},
		{"name": "/dev/vda", "size": 3e11, "serial": null}, 7]`), &disks))
	properties := map[string]any{SkipKey: []any{map[string]any{"serial": "KEPT"}}}
	for choice, want := range map[string]string{
		"smallest": `{"serial":"S4EV 1"}`, "sdc": `{"serial":"S4EV 1"}`, "boss vd": `{"serial":"S4EV 1"}`, "s4ev 1": `{"serial":"S4EV 1"}`,
		"/dev/nvme0n2": `{"wwn":"eui.2"}`, "sdd": `{"by_path":"/dev/disk/by-path/d"}`,
	} {
		disk, hints, err := Pick(disks, properties, choice)
		require.NoError(t, err, choice)
		assert.Equal(t, want, show(hints), choice)
		written, err := Choose(disks, properties, map[string]any{HintsKey: hints})
		require.NoError(t, err)
		assert.Equal(t, disk, written, choice)
	}
	for choice, want := range map[string]string{
		"largest": "2 disks match", "SAME": "choose one of /dev/nvme0n1 (838 GiB", "S4EV": "no disk matches", " ": "no disk matches",
		"sdb": "is protected", "vda": "no serial number", "sde": "no serial number", // the agent reads a missing serial as "None"
	} {
		_, _, err := Pick(disks, properties, choice)
		assert.ErrorContains(t, err, want, choice)
	}
}

func TestSmallestIsALocalDiskWithRoom(t *testing.T) {
	var disks []any
	require.NoError(t, json.Unmarshal([]byte(`[
		{"name": "/dev/sda", "size": 480e9, "serial": "A", "tran": "sata", "model": "MZ7LH480"},
		{"name": "/dev/sdb", "size": 32e9, "serial": "B", "tran": "sata"},
		{"name": "/dev/sdc", "size": 16e9, "serial": "C", "tran": "usb"},
		{"name": "/dev/sdd", "size": 20e9, "serial": "D", "by_path": "/dev/disk/by-path/ip-192.0.2.1:3260-iscsi-iqn.2026-01.example:a-lun-1"},
		{"name": "/dev/sde", "size": 900e9, "serial": "E", "tran": "fc"}]`), &disks))
	for need, want := range map[int64]string{
		0: "/dev/sdb (30 GiB, sata, serial B)", 32e9: "/dev/sdb (30 GiB, sata, serial B)", 32e9 + 1: "/dev/sda (447 GiB, sata, MZ7LH480, serial A)",
		500e9: "/dev/sde (838 GiB, fc, serial E)", 1e12: "/dev/sdb (30 GiB, sata, serial B)",
	} {
		disk, _, err := PickFor(disks, nil, " Smallest", need)
		require.NoError(t, err)
		assert.Equal(t, want, Label(disk), need)
	}
}
