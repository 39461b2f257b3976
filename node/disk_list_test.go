// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func FuzzDisksSurviveTheirPacking(f *testing.F) {
	f.Add("S4EV01", "S4EV02")
	f.Add("ä\tb\n", "ö\xff")
	f.Add("\x01", "")
	f.Fuzz(func(t *testing.T, a, b string) {
		list := DiskList{Inspected: true, Arrays: ArraysUsed, Hints: "h", NameHints: "n"}
		for _, text := range []string{a, b, b, "", a} {
			disk := NewDisk(map[string]any{"name": "/dev/" + text, "serial": text, "wwn": b, "wwn_with_extension": text})
			disk.Content = DiskImage
			disk.Marks = DiskMissed | DiskArrived
			list.Disks = append(list.Disks, disk)
		}

		stored, err := json.Marshal(list.Pack())
		require.NoError(t, err)
		var read Disks
		require.NoError(t, json.Unmarshal(stored, &read))
		require.Equal(t, list, read.Unpack())
		require.NotPanics(t, func() { Disks(a + "\n" + b).Unpack() })
	})
}

func TestALargeRecordKeepsTheDiskOfTheImage(t *testing.T) {
	var list DiskList
	for k := range 1000 {
		serial := fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, k)))
		list.Disks = append(list.Disks, NewDisk(map[string]any{"serial": serial}))
	}
	list.Disks[999].Content = DiskImage

	packed := list.Pack()
	require.LessOrEqual(t, len(packed), MaxDisksBytes)
	require.True(t, packed.Unpack().Partial)
	require.Contains(t, packed.Unpack().Disks, list.Disks[999])
}

func TestOnlyBuiltInDisksWithTheirOwnIDsIdentifyAMachine(t *testing.T) {
	disk := func(serial, tran string) any {
		return map[string]any{"name": "/dev/sda", "serial": serial, "tran": tran, "size": 1e12}
	}
	known := DisksOf([]any{disk("A", ""), disk("B", ""), disk("C", "usb"), disk("D", "fc"), disk("E", ""), disk("E", "")})
	require.Equal(t, 2, known.BuiltIn())
	require.Equal(t, 1, known.Shares(DisksOf([]any{disk("a", ""), disk("X", ""), disk("D", "fc"), disk("E", "")})))
}
