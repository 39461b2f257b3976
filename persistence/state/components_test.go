// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/storetest"
)

func TestComponentsAreStoredOnlyInTheFirmwareRecord(t *testing.T) {
	r, firmwareKey := newStepsRig(t), persistence.Key{Kind: persistence.KindFirmware, ID: flowKey.ID}
	reading := func(version string) *inventory.Firmware {
		all := []node.Component{{Name: "bios", Label: "ä", Pending: "2", Stale: true}, {Name: "cpld", Label: "ö", ReadOnly: true}}
		for i := range 98 {
			name := fmt.Sprintf("hgx_fw_gpu_%02d", i)
			all = append(all, node.Component{Name: name, Version: version, Label: "GPU " + name, URI: "/redfish/v1/UpdateService/FirmwareInventory/" + name})
		}
		return &inventory.Firmware{UUID: flowKey.ID, Inventory: node.FirmwareInventory{Components: all}, InventoryReadAt: storetest.GoldenTime}
	}
	summaryOf := func(f *inventory.Firmware) *node.Summary {
		return &node.Summary{Inventory: node.PackComponents(f.Inventory.Components), ReadAt: f.InventoryReadAt}
	}
	everybodyHas := func(want *node.Summary) {
		t.Helper()
		loaded, err := r.follower.Load(r.follower.store.Storage)
		require.NoError(t, err)
		require.NoError(t, loaded.Check())
		for name, x := range map[string]*index{"proposer": r.proposer.x, "follower": r.follower.x, "restart": loaded.x} {
			require.Equal(t, slices.Collect(want.Components()), slices.Collect(x.recs[flowKey].Value.(*node.Node).Summary().Components()), name)
			require.Equal(t, 1, x.count[persistence.KindFirmware], name)
		}
	}
	write := func(n *node.Node, more ...persistence.Put) []byte {
		t.Helper()
		n.UUID = flowKey.ID
		cur, _ := r.proposer.Get(flowKey)
		log := r.apply(r.proposer.Prepare(persistence.Tx{If: []persistence.Cond{{Key: flowKey, Rev: cur.Rev}}, Put: append(more, persistence.Put{Key: flowKey, Value: n})}))
		everybodyHas(n.Hardware)
		return log
	}

	for _, f := range []*inventory.Firmware{reading("1"), reading("2")} {
		require.Less(t, len(write(&node.Node{Hardware: summaryOf(f)}, persistence.Put{Key: firmwareKey, Value: f})), 3<<10)
		stored, _ := r.follower.Get(firmwareKey)
		f.Rev, f.Created = stored.Rev, stored.Created
		require.Equal(t, f, stored.Value)
	}
	last := summaryOf(reading("2"))
	require.NotContains(t, string(write(&node.Node{Hardware: last})), "hgx")
	write(&node.Node{Hardware: last, Intent: &node.Intent{ID: "op"}})
	write(&node.Node{Hardware: &node.Summary{}}) // as an older version writes it
	write(&node.Node{Hardware: last})

	r.apply(r.proposer.Prepare(SwitchFormats()))
	write(&node.Node{Hardware: last, InstanceInfo: map[string]any{"configdrive": storetest.Noise(1, 64<<10)}})
	e, _, err := r.proposer.ResealEntry([]persistence.Key{flowKey, firmwareKey})
	r.apply(e, err)
	everybodyHas(last)
}
