// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"testing"

	"ferrite/bmc/fake"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// TestBIOSIsWrittenWithTheStepAndGoesWithTheNode: a client that sees the outcome of the step sees its settings.
func TestBIOSIsWrittenWithTheStepAndGoesWithTheNode(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *Config) { c.Drivers["fake"] = fake.New(fake.Config{}) })
		id := w.create(func(n *node.Node) { n.Driver, n.ProvisionState = "fake-hardware", node.Manageable })
		settings := func() int {
			x, _ := persistence.One[inventory.BIOS](w.store, id)
			if x == nil {
				return -1
			}
			return len(x.Settings)
		}
		clean := func(steps ...node.StepSpec) *node.Node {
			w.must(id, node.SetProvision{Verb: "clean", CleanSteps: steps})
			return w.wait(id, "the end of cleaning", func(n *node.Node) bool { return idle(n) && !n.ProvisionState.Unstable() })
		}
		some := map[string]any{"settings": []any{map[string]any{"name": "a", "value": "1"}, map[string]any{"name": "b", "value": true}}}
		if n := clean(node.StepSpec{Interface: "bios", Step: "apply_configuration", Args: some}); settings() != 2 {
			t.Errorf("%d settings, wanted 2; %s", settings(), n.LastError)
		}
		if clean(node.StepSpec{Interface: "bios", Step: "factory_reset"}); settings() != 0 {
			t.Errorf("%d settings after a reset, wanted 0", settings())
		}
		if n := clean(node.StepSpec{Interface: "bios", Step: "apply_configuration"}); n.ProvisionState != node.CleanFailed || settings() != 0 {
			t.Errorf("without arguments: %s, %d settings", n.ProvisionState, settings())
		}
		w.must(id, node.SetMaintenance{On: true})
		w.must(id, node.DeleteNode{})
		if settings() != -1 {
			t.Errorf("the node is gone, and its BIOS is not")
		}
	})
}
