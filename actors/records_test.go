// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/fake"
	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

type stepFunc func(context.Context, bmc.StepCall) (bmc.StepResult, error)

func (f stepFunc) RunStep(ctx context.Context, c bmc.StepCall) (bmc.StepResult, error) {
	return f(ctx, c)
}

func tearsDownBy(run stepFunc) func(*Config) {
	k := &node.Skills{Kinds: []string{"network"}, Parts: []node.HookPart{{At: node.TearDown, Interface: "network", Step: "unbind"}}}
	return func(c *Config) { c.Drivers["flat"] = &bmc.Driver{Skills: k, Steps: run} }
}

func TestAPartEditsItsNodesRecordsInTheEntryOfItsOutcome(t *testing.T) { // S2
	t.Parallel()
	for name, failure := range map[string]error{"success": nil, "failure": errors.New("no answer")} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			bubble.Test(t, func(t *testing.T) {
				foreign := uuid.NewString()
				w := newWorld(t, tearsDownBy(func(_ context.Context, c bmc.StepCall) (bmc.StepResult, error) {
					r := c.Records
					e := &inventory.Edits{Properties: map[string]map[string]any{r.Targets[0].UUID: {"lun": "1"}}, DeleteTargets: []string{r.Targets[1].UUID}}
					for _, id := range []string{r.Ports[0].UUID, r.Groups[0].UUID, foreign} {
						e.SetInternal(id, "old", nil)
						e.SetInternal(id, "new", r.Connectors[0].ConnectorID)
					}
					return bmc.StepResult{Edits: e}, failure
				}))
				id, other := w.activeOnFlat(), w.create(nil)
				w.seedPorts(id, 1, func(int) map[string]any { return map[string]any{"old": "x", "tenant_vif_port_id": "vif"} })
				w.must(other, inventory.CreatePort{Port: &inventory.Port{UUID: foreign, Address: "52:54:00:ff:ff:ff"}})
				w.must(id, inventory.Create[inventory.Portgroup]{New: &inventory.Portgroup{UUID: uuid.NewString()}})
				w.must(id, inventory.Create[inventory.VolumeConnector]{New: &inventory.VolumeConnector{UUID: uuid.NewString(), NodeUUID: id, ConnectorID: "iqn"}})
				for i := range 2 {
					w.must(id, inventory.Create[inventory.VolumeTarget]{New: &inventory.VolumeTarget{UUID: uuid.NewString(), NodeUUID: id, BootIndex: i}})
				}
				w.must(id, node.SetProvision{Verb: "deleted"})
				w.wait(id, "the end of the tear down", idle)

				got, want := w.f.records(id), map[string]any{"new": "iqn"}
				require.Equal(t, want, got.Groups[0].InternalInfo)
				if failure != nil {
					want["tenant_vif_port_id"] = "vif" // it is forgotten only once it is unbound
				}
				require.Equal(t, want, got.Ports[0].InternalInfo)
				require.Len(t, got.Targets, 1)
				require.Equal(t, map[string]any{"lun": "1"}, got.Targets[0].Properties)
				require.Equal(t, got.Ports[0].Rev, got.Targets[0].Rev)
				port, _ := persistence.One[inventory.Port](w.store, foreign)
				require.Empty(t, port.InternalInfo)
			})
		})
	}
}

func TestAPartLearnsWhichNodeHasAnInstance(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		instance := uuid.NewString()
		w := newWorld(t, tearsDownBy(func(_ context.Context, c bmc.StepCall) (bmc.StepResult, error) {
			return bmc.StepResult{}, errors.New("[" + c.NodeOf(instance) + "][" + c.NodeOf(uuid.NewString()) + "]")
		}))
		id, other := w.activeOnFlat(), w.create(func(n *node.Node) { n.InstanceUUID = instance })
		w.must(id, node.SetProvision{Verb: "deleted"})
		require.Contains(t, w.wait(id, "the end of the tear down", idle).LastError, "["+other+"][]")
	})
}

func TestASlowServiceTakesNoSlotOfTheBMCs(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		d := &tenantNetwork{machine: &machine{gate: make(chan struct{})}}
		w := newWorld(t, func(c *Config) { d.declaring("unbind")(c); c.MaxOperations = 1 })
		defer close(d.gate)
		w.must(w.activeOnFlat(), node.SetProvision{Verb: "deleted"})
		testwait.Until(t, "the part", func() (entered bool) { d.set(func() { entered = d.entered > 0 }); return entered })
		w.activeOnFlat()
	})
}

func TestARequestCannotNameAPartAsAStep(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		d := &tenantNetwork{machine: &machine{}}
		unbind := node.StepSpec{Interface: "network", Step: "unbind"}
		w := newWorld(t, func(c *Config) {
			d.declaring("unbind")(c)
			c.Drivers["flat"].Caps.CleanSteps = []node.StepSpec{unbind} // as a runbook would name it
		})
		id := w.activeOnFlat()
		_, err := w.do(id, node.SetProvision{Verb: "service", DisableRamdisk: true, ServiceSteps: []node.StepSpec{unbind}})
		require.ErrorContains(t, err, "found step network.unbind")

		id = w.create(func(n *node.Node) { n.Interfaces = map[string]string{"network": "flat"} })
		w.provision(id, node.SetProvision{Verb: "manage"}, node.Manageable)
		w.must(id, node.SetProvision{Verb: "provide"})
		require.Contains(t, w.wait(id, "the end of the cleaning", idle).LastError, "does not support this step: network.unbind")
		d.set(func() { require.Empty(t, d.calls) })
	})
}

func TestADriverRefusesAFlowThatItsPartsWouldFail(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *Config) {
			tearsDownBy(func(context.Context, bmc.StepCall) (bmc.StepResult, error) { return bmc.StepResult{}, nil })(c)
			c.Drivers["fake"].Skills = &node.Skills{Kinds: fake.Skills.Kinds, Steps: fake.Skills.Steps} // a pretended deployment runs no parts
			c.Drivers["flat"].CheckFlow = func(_ *node.Node, flow string, _ inventory.Records) error { return errors.New("not " + flow + "!") }
		})
		id := w.activeOnFlat()
		_, err := w.do(id, node.SetProvision{Verb: "rebuild"})
		require.ErrorContains(t, err, "not deploy!")
		n, _ := w.store.Node(id)
		require.Equal(t, node.Validity{Reason: "not !"}, w.f.Validate(n)["network"])
		w.provision(id, node.SetProvision{Verb: "deleted"}, node.Available)
	})
}
