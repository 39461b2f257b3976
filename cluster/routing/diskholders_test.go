// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/rootdevice"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

func TestTheIndexFindsTheUsersOfADisk(t *testing.T) { // D4
	s := memory.New(memory.Options{})
	t.Cleanup(func() { _ = s.Close() })
	store := func(kind persistence.Kind, uuid string, value any) {
		key := persistence.Key{Kind: kind, ID: uuid}
		tx := persistence.Tx{If: []persistence.Cond{{Key: key}}, Put: []persistence.Put{{Key: key, Value: value}}}
		_, err := s.Commit(t.Context(), tx)
		require.NoError(t, err)
	}
	lun := map[string]any{"name": "/dev/sdb", "tran": "fc", "wwn": "0x60AB"}
	listed := &node.KnownMachine{Disks: node.DisksOf([]any{lun})}
	for k := range 2 * mostHolders {
		store(persistence.KindNode, fmt.Sprint(k), &node.Node{UUID: fmt.Sprint(k), Machine: listed})
	}
	written := node.WrittenDisk{Identity: lun}.AddTo(nil, &node.Node{})
	for _, n := range []*node.Node{
		{UUID: "lists", Machine: listed},
		{UUID: "protects", Properties: map[string]any{rootdevice.SkipKey: []any{map[string]any{"wwn": "0x60ab"}}}},
		{UUID: "runs", DriverInternalInfo: map[string]any{node.DeployedKey: written}},
		{UUID: "inspected", InspectionFinishedAt: time.Now()},
		{UUID: "unrelated"},
	} {
		n.ProvisionState = node.Active
		store(persistence.KindNode, n.UUID, n)
	}
	store(persistence.KindInventory, "inspected", &inventory.Hardware{UUID: "inspected", Inventory: map[string]any{"disks": []any{lun}}})

	e := NewSharedBMCs(s, node.Drivers{})
	users := func() (uuids []string) {
		for _, n := range e.DiskUsers(&node.Node{}, new(rootdevice.DeviceOf(lun))) {
			uuids = append(uuids, n.UUID)
		}
		return uuids
	}
	require.Equal(t, []string{"inspected", "lists", "protects", "runs"}, users())
	require.Len(t, e.find(&node.Node{}, diskKeys(listed.Disks.Unpack().Disks), anyEntry), mostHolders)

	e.identities.put("protects", &node.Node{UUID: "protects", ProvisionState: node.Active})
	e.identities.put("runs", nil)
	require.Equal(t, []string{"inspected", "lists"}, users())

	for uuid := range e.identities.numbers {
		e.identities.put(uuid, nil)
	}
	require.Empty(t, e.identities.table.first)
	require.Empty(t, e.identities.table.more)
}
