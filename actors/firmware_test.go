// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc/fake"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

type factoryFirmware struct{}

func (factoryFirmware) FirmwareComponents(context.Context, *node.Node) ([]node.FirmwareComponent, error) {
	return []node.FirmwareComponent{{Component: "bios", Version: "1.0", Vendor: "Acme"}, {Component: "bmc", Version: "7"}}, nil
}

func TestFirmwareIsReadAtVerificationUpdatedByStepsAndDeletedWithTheNode(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *Config) {
			c.Drivers["fake"] = fake.New(fake.Config{})
			c.Drivers["fake"].Firmware = factoryFirmware{}
		})
		id := w.create(func(n *node.Node) { n.Driver, n.ProvisionState = "fake-hardware", node.Enroll })
		args := map[string]any{"settings": []any{map[string]any{"component": "bios", "url": "http://images.example/2.0?sig=x"}}}
		for _, m := range []node.SetProvision{{Verb: "manage"}, {Verb: "clean", CleanSteps: []node.StepSpec{{Interface: "firmware", Step: "update", Args: args}}}} {
			w.must(id, m)
			w.wait(id, "manageable", func(n *node.Node) bool { return n.ProvisionState == node.Manageable })
		}
		x, ok := persistence.One[inventory.Firmware](w.store, id)
		if !ok || len(x.Components) != 2 {
			t.Fatalf("wanted two components, found %+v", x)
		}
		if c := x.Components[0]; c.InitialVersion != "1.0" || c.CurrentVersion != "2.0" || c.LastVersionFlashed != "2.0" || c.Vendor != "Acme" || c.UpdatedAt.IsZero() {
			t.Errorf("the flashed component is %+v", c)
		}
		if c := x.Components[1]; c.CurrentVersion != "7" || c.LastVersionFlashed != "" || !c.UpdatedAt.IsZero() {
			t.Errorf("the other component is %+v", c)
		}
		w.must(id, node.DeleteNode{})
		if _, ok := persistence.One[inventory.Firmware](w.store, id); ok {
			t.Error("the firmware record outlived its node")
		}
	})
}

func TestTheSummaryOfAnOlderVersionsNodeIsRestored(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		old := w.wait(w.create(nil), "the node", func(*node.Node) bool { return true }).Clone()
		old.UUID, old.Name, old.Owner = "7d0c9a3e-5b1f-4c62-9e84-2a6f0b3d1c57", "", node.Owner{Name: "older", Epoch: 1}
		key := func(kind persistence.Kind) persistence.Key { return persistence.Key{Kind: kind, ID: old.UUID} }
		_, err := w.store.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key(persistence.KindNode)}}, Put: []persistence.Put{
			{Key: key(persistence.KindNode), Value: old},
			{Key: key(persistence.KindInventory), Value: &inventory.Hardware{UUID: old.UUID, Inventory: map[string]any{"cpu": map[string]any{"count": 8}}}},
			{Key: key(persistence.KindFirmware), Value: &inventory.Firmware{UUID: old.UUID, Components: []inventory.FirmwareComponent{{Component: "bmc", CurrentVersion: "7"}}}},
		}})
		require.NoError(t, err)
		n := w.wait(old.UUID, "its summary", func(n *node.Node) bool { return n.Hardware != nil })
		assert.Equal(t, &node.Summary{CPUs: 8, Firmware: []node.FirmwareVersion{{Component: "bmc", Version: "7"}}}, n.Hardware)
		assert.Equal(t, old.Outer, n.Outer) // P7

		// A node that 0.3.0 has written has no components in its summary.
		old = n.Clone()
		old.UUID, old.Owner = "7d0c9a3e-5b1f-4c62-9e84-2a6f0b3d1c58", node.Owner{Name: "older", Epoch: 1}
		firmware := &inventory.Firmware{UUID: old.UUID}
		firmware.SetInventory(node.FirmwareInventory{Components: []node.Component{{Name: "gpu", Version: "9"}}}, old.CreatedAt)
		_, err = w.store.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key(persistence.KindNode)}}, Put: []persistence.Put{
			{Key: key(persistence.KindNode), Value: old}, {Key: key(persistence.KindFirmware), Value: firmware},
		}})
		require.NoError(t, err)
		w.wait(old.UUID, "its components", func(n *node.Node) bool { return n.Summary().Complete() })

		_, err = w.do(old.UUID, node.RecordHardware{Base: n.Outer - 1})
		assert.ErrorContains(t, err, "changed while its hardware was read")
	})
}
