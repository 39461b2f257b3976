// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestComponentsSurviveTheirStoredFormAndAreShared(t *testing.T) {
	all := []Component{{Name: "bios", Version: "1 (a)", Pending: "2"}, {Name: "cpld"}, {Name: "cpld-2", Pending: "3", Stale: true}}
	for i := range 97 {
		all = append(all, Component{Name: fmt.Sprintf("hgx_fw_gpu_sxm_%02d", i), Version: fmt.Sprint("96.00.89.00.", i/8), ReadOnly: i > 90})
	}
	list := PackComponents(all)
	data, err := json.Marshal(list)
	require.NoError(t, err)
	require.Less(t, len(data), 900)
	var s Summary
	require.NoError(t, json.Unmarshal(data, &s.Inventory))
	require.Equal(t, all, slices.Collect(s.Inventory.All()))
	require.True(t, s.Inventory.names == list.names && slices.Equal(s.Inventory.runs, list.runs), "equal texts are one in memory")
	require.Len(t, list.runs, 17)
	require.Zero(t, testing.AllocsPerRun(10, func() { s.Component("hgx_fw_gpu_sxm_96") }))
	require.Error(t, new(ComponentList).UnmarshalText([]byte("0a 5b \t")))
}

func TestASummaryYieldsEachComponentOnce(t *testing.T) {
	s := Summary{
		Firmware:  []FirmwareVersion{{Component: "bios", Version: "U8E122J"}, {Component: "nic:1", Version: "5", Device: "CX7"}},
		Inventory: PackComponents([]Component{{Name: "bios", Version: "22J-1.51", Pending: "24J-1.60"}, {Name: "bmc", Version: "2"}, {Name: "psu", Version: "7"}}),
	}
	want := []Component{{Name: "bios", Version: "U8E122J", Pending: "24J-1.60"}, {Name: "nic:1", Version: "5", Label: "CX7"}, {Name: "bmc", Version: "2"}, {Name: "psu", Version: "7"}}
	require.Equal(t, want, slices.Collect(s.Components()))
	for _, c := range want {
		found, _ := s.Component(c.Name)
		require.Equal(t, c, found)
	}
}
