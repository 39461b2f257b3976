// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestAFailedReadingErasesNoComponent(t *testing.T) {
	gpu, psu := node.Component{Name: "gpu", Version: "1"}, node.Component{Name: "psu", Version: "2"}
	staleGPU := node.Component{Name: "gpu", Version: "1", Stale: true}
	x := &Firmware{}
	read := func(second int64, r node.FirmwareInventory) []node.Component {
		x = x.Merge("u", nil, time.Time{})
		x.SetInventory(r, time.Unix(second, 0))
		return x.Inventory.Components
	}
	read(1, node.FirmwareInventory{Components: []node.Component{gpu, psu}, Ways: node.WaysKnown})
	require.Len(t, read(2, node.FirmwareInventory{Missing: "500"}), 2)
	require.Equal(t, int64(1), x.InventoryReadAt.Unix())
	require.Equal(t, node.WaysKnown, x.Inventory.Ways)
	require.Len(t, read(3, node.FirmwareInventory{}), 2, "a BMC that starts lists nothing")
	require.Equal(t, []node.Component{staleGPU, psu}, read(4, node.FirmwareInventory{Components: []node.Component{psu}, Off: true}))
	require.Equal(t, []node.Component{staleGPU, psu}, read(5, node.FirmwareInventory{Components: []node.Component{{Name: "gpu"}, psu}}))
	require.Equal(t, []node.Component{gpu, psu}, read(6, node.FirmwareInventory{Components: []node.Component{gpu, psu}}))
	require.Equal(t, []node.Component{staleGPU, psu}, read(7, node.FirmwareInventory{Components: []node.Component{psu}}))
	require.Equal(t, []node.Component{psu}, read(8, node.FirmwareInventory{Components: []node.Component{psu}}), "it has been removed")
	require.Empty(t, x.Components, "Ironic's route keeps its components")
}

func TestAFirmwareInventoryIsBounded(t *testing.T) {
	for _, text := range []string{"1", strings.Repeat("\n€", 1000)} {
		x, r := &Firmware{}, node.FirmwareInventory{}
		for i := range 1000 {
			r.Components = append(r.Components, node.Component{Name: fmt.Sprint("part", i), Version: text, Pending: text, Label: text, URI: text})
		}
		x.SetInventory(r, time.Time{})
		require.Contains(t, x.Inventory.Missing, "more than")
		record, err := json.Marshal(x)
		require.NoError(t, err)
		require.Less(t, len(record), 32<<10)
		packed, err := node.PackComponents(x.Inventory.Components).MarshalText()
		require.NoError(t, err)
		require.Equal(t, len(x.Inventory.Components), strings.Count(string(packed), "\n"))
	}
}

func TestAPartialNameplateKeepsTheRestOfTheSameMachine(t *testing.T) {
	whole := node.Nameplate{Vendor: "V", Model: "M", Serial: "S", BoardID: "B"}
	x := &Firmware{Nameplate: whole}
	x.SetNameplate(node.Nameplate{Model: "M"}, time.Time{})
	require.Equal(t, whole, x.Nameplate)
	x.SetNameplate(node.Nameplate{Serial: "other"}, time.Time{})
	require.Equal(t, node.Nameplate{Serial: "other"}, x.Nameplate)
}
