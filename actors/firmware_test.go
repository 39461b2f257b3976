// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"testing"

	"ferrite/bmc/fake"
	"ferrite/inventory"
	"ferrite/node"
	"ferrite/persistence"
)

type factoryFirmware struct{}

func (factoryFirmware) FirmwareComponents(context.Context, *node.Node) ([]node.FirmwareComponent, error) {
	return []node.FirmwareComponent{{Component: "bios", Version: "1.0", Vendor: "Acme"}, {Component: "bmc", Version: "7"}}, nil
}

func TestFirmwareIsReadAtVerificationUpdatedByStepsAndDeletedWithTheNode(t *testing.T) {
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
}
