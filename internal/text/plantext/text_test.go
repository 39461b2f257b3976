// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plantext

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTheLossOfOneMachineIsSaidInWholeSentences(t *testing.T) {
	disks := []Disk{{Fate: "erased", Name: "/dev/sda"}}
	risked := Group{ErasesUnknownDisks: true, Disks: []Disk{{Fate: "at risk", Name: "/dev/sda"}}}
	for _, row := range []struct {
		request Request
		group   Group
		want    string
	}{
		{Request{}, Group{InUse: true, StopsSystem: true, Disks: disks}, "n1 is in use. It will be switched off, and /dev/sda erased."},
		{Request{}, Group{StopsSystem: true, Firmware: []string{"bios"}}, "n1 will be restarted, and the firmware (bios) replaced."},
		{Request{Restarts: true}, Group{StopsSystem: true}, "n1 will be restarted."},
		{Request{}, Group{Installer: true, ErasesUnknownDisks: true, Disks: risked.Disks}, "On n1, the installer may erase /dev/sda and further disks."},
		{Request{}, risked, "On n1, /dev/sda and further disks may be erased or overwritten."},
		{Request{}, Group{ErasesUnknownDisks: true, Disks: disks}, "On n1, /dev/sda will be erased. In addition, further disks may be erased or overwritten."},
		{Request{Rebuilds: true}, Group{InUse: true, Lost: true, DestroysData: true}, "n1 is in use. Its system will be replaced."},
		{Request{}, Group{InUse: true, Lost: true}, "n1 is in use. Its node will be deleted."},
	} {
		row.group.Nodes, row.group.Count = "n1", 1
		assert.Equal(t, row.want, row.request.Text([]Group{row.group}).Losses[0].Sentence)
	}
}
