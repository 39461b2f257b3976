// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// tenantNetwork is a network driver that adds parts to a tear down. It uses the gate and the lock of a machine.
type tenantNetwork struct {
	*machine
	calls []string
}

func (d *tenantNetwork) RunStep(ctx context.Context, c bmc.StepCall) (bmc.StepResult, error) {
	if err := d.pass(ctx, c.Permit); err != nil {
		return bmc.StepResult{}, err
	}
	d.set(func() { d.calls = append(d.calls, fmt.Sprint(c.Step.Step, " again=", c.Again)) })
	return bmc.StepResult{Learned: &node.Learned{Internal: map[string]any{c.Step.Step: true}}}, nil
}

func (d *tenantNetwork) declaring(steps ...string) func(*Config) {
	k := &node.Skills{Kinds: []string{"network"}}
	for _, step := range steps {
		k.Parts = append(k.Parts, node.HookPart{At: node.TearDown, Interface: "network", Step: step})
	}
	return func(c *Config) { c.Drivers["flat"] = &bmc.Driver{Skills: k, Steps: d} }
}

func (w *world) activeOnFlat() string {
	id := w.create(func(n *node.Node) { n.Interfaces = map[string]string{"network": "flat"} })
	w.provision(id, node.SetProvision{Verb: "manage"}, node.Manageable)
	w.provision(id, node.SetProvision{Verb: "adopt"}, node.Active)
	return id
}

func TestDeclaredPartsRunUnderAPermitAndOutliveTheirConductor(t *testing.T) { // S10, S11
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		d := &tenantNetwork{machine: &machine{gate: make(chan struct{})}}
		w := newWorld(t, d.declaring("unbind", "forget"))
		id := w.activeOnFlat()
		w.must(id, node.SetProvision{Verb: "deleted"})
		testwait.Until(t, "the first part", func() (entered bool) { d.set(func() { entered = d.entered > 0 }); return entered })
		w.end()
		n, _ := w.store.Node(id)
		require.Equal(t, []string{"network.unbind", "network.forget"}, n.Intent.Plan.Parts)

		d.set(func() { d.gate = nil })
		w.start(node.Owner{Name: "c1", Incarnation: 8}, func(c *Config) {
			d.declaring("something else")(c)
			c.Policy.Valid = 200 * time.Millisecond
		})
		n = w.wait(id, "the end of the tear down", idle)
		require.Equal(t, node.Available, n.ProvisionState, n.LastError)
		require.Subset(t, n.DriverInternalInfo, map[string]any{"unbind": true, "forget": true})
		d.set(func() { require.Equal(t, []string{"unbind again=true", "forget again=false"}, d.calls) })
	})
}

func TestDeclaredPartsWaitForTheOtherConductors(t *testing.T) {
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		d, older := &tenantNetwork{machine: &machine{}}, errors.New("c2 is older")
		w := newWorld(t, func(c *Config) {
			d.declaring("unbind")(c)
			c.PartsDiffer = func(n *node.Node) error { return &node.Error{Node: n.UUID, Kind: node.Unavailable, Err: older} }
		})
		id := w.activeOnFlat()
		_, err := w.do(id, node.SetProvision{Verb: "deleted"})
		require.ErrorIs(t, err, older)
		n, _ := w.store.Node(id)
		require.Equal(t, node.Active, n.ProvisionState)
	})
}
