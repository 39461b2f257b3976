// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node/rootdevice"
)

const inventory = `[
	{"name": "/dev/sda", "size": 479559942144, "model": "PERC H730P Mini", "rotational": false, "serial": "6D09", "wwn": null, "hctl": "0:2:0:0"},
	{"name": "/dev/nvme0n1", "size": 3840755982336, "model": "Dell Ent NVMe v2", "rotational": false, "serial": ["S61", null, "eui.36"], "vendor": ""},
	{"name": "/dev/sdb", "size": 107374182400, "model": "ST100", "rotational": true, "serial": "1234", "vendor": "ATA"},
	{"name": "/dev/sdc", "size": 1073741824, "model": "Virtual Floppy", "rotational": true}]`

func decode[T any](t *testing.T, text string) (v T) {
	t.Helper()
	require.NoError(t, json.Unmarshal([]byte(text), &v))
	return v
}

func TestHintsChooseTheDiskThatTheAgentWrites(t *testing.T) {
	disks := decode[[]any](t, inventory)
	for hints, want := range map[string]string{
		`null`: "/dev/sdb", `{}`: "/dev/sdb", `""`: "/dev/sdb",
		`{"size": ">= 1000"}`: "/dev/nvme0n1", `{"size": ">=400"}`: "/dev/sda", `{"size": "= 447"}`: "/dev/nvme0n1",
		`{"size": 100}`: "/dev/sdb", `{"size": "100"}`: "/dev/sdb", `{"size": "< 100"}`: "/dev/sdc", `{"size": 446}`: "",
		`{"model": "<in> NVMe"}`: "/dev/nvme0n1", `{"model": " perc h730p MINI "}`: "/dev/sda", `{"model": "PERC"}`: "",
		`{"model": "<or> Virtual Floppy <or> ST100"}`: "/dev/sdb", `{"model": "s> q"}`: "/dev/sdb",
		`{"name": "s== /dev/sdb"}`: "/dev/sdb", `{"name": "s!= /dev/sda"}`: "/dev/nvme0n1", `{"hctl": "0:2:0:0"}`: "/dev/sda",
		`{"rotational": "no"}`: "/dev/sda", `{"rotational": 1}`: "/dev/sdb", `{"rotational": true, "size": "<= 1"}`: "/dev/sdc",
		`{"serial": "EUI.36"}`: "/dev/nvme0n1", `{"serial": "1234", "rotational": false}`: "", `{"vendor": "s!= none"}`: "/dev/sdb",
	} {
		disk, err := rootdevice.Choose(disks, map[string]any{"root_device": decode[any](t, hints)}, nil)
		if want == "" {
			require.ErrorContains(t, err, `none of 4 disks matches properties.root_device`, hints)
			require.ErrorContains(t, err, `"/dev/sda" with 446.625 GiB`)
			continue
		}
		require.NoError(t, err, hints)
		require.Equal(t, want, disk["name"], hints)
	}
}

func TestSkippedDisksAreNeverChosen(t *testing.T) {
	disks := decode[[]any](t, inventory)
	properties := decode[map[string]any](t, `{"skip_block_devices": [{"name": "/dev/sda"}, {"volume_name": "data"}, {"vendor": "ata"}]}`)
	for _, instance := range []string{`{}`, `{"root_device": {"rotational": false}}`} {
		disk, err := rootdevice.Choose(disks, properties, decode[map[string]any](t, instance))
		require.NoError(t, err)
		require.Equal(t, "/dev/nvme0n1", disk["name"])
	}
	_, err := rootdevice.Choose(disks, properties, decode[map[string]any](t, `{"root_device": {"serial": "6d09"}}`))
	require.ErrorContains(t, err, "instance_info.root_device")
	require.ErrorContains(t, err, "GiB (skipped)")

	disk, err := rootdevice.Choose(disks[3:], nil, nil)
	require.NoError(t, err)
	require.Nil(t, disk, "too small for a root disk")
}

func TestWhatTheAgentCannotUseIsRefusedWithFieldAndValue(t *testing.T) {
	for properties, want := range map[string]string{
		`{"root_device": {"serail": "X"}}`:                `properties.root_device: hint "serail" is unknown: wanted one of by_path`,
		`{"root_device": "/dev/sda"}`:                     `"/dev/sda" is not an object`,
		`{"root_device": {"serial": 1234}}`:               `hint serial is 1234: wanted text`,
		`{"root_device": {"serial": " "}}`:                `wanted a value`,
		`{"root_device": {"model": "<in>"}}`:              `wanted a value`,
		`{"root_device": {"name": "== /dev/sda"}}`:        `operator == does not compare text`,
		`{"root_device": {"model": "<all-in> a b"}}`:      `does not compare text`,
		`{"root_device": {"size": "400GB"}}`:              `hint size is "400GB": wanted a whole number`,
		`{"root_device": {"size": 0}}`:                    `above 0`,
		`{"root_device": {"size": 1.5}}`:                  `whole number`,
		`{"root_device": {"size": "<or> 100 <or> 200"}}`:  `whole number`,
		`{"root_device": {"size": ">= 100 <= 200"}}`:      `whole number`,
		`{"root_device": {"rotational": "ssd"}}`:          `wanted true or false`,
		`{"skip_block_devices": {"name": "/dev/sda"}}`:    `wanted a list`,
		`{"skip_block_devices": ["/dev/sda"]}`:            `entry 1, is "/dev/sda"`,
		`{"skip_block_devices": [{}]}`:                    `entry 1, is {}`,
		`{"skip_block_devices": [{"size": 1}, {"x": 1}]}`: `properties.skip_block_devices, entry 2: hint "x" is unknown`,
	} {
		require.ErrorContains(t, rootdevice.Check(decode[map[string]any](t, properties), nil), want)
	}
	bad, good := decode[map[string]any](t, `{"root_device": {"x": 1}}`), decode[map[string]any](t, `{"root_device": {"size": 1}}`)
	require.NoError(t, rootdevice.Check(bad, good), "the agent reads only the instance's hints")
	require.ErrorContains(t, rootdevice.Check(good, bad), "instance_info.root_device")
}
