// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// newPartialRig returns a running machine whose BMC has begun to fail, and the identity that its node expects.
func newPartialRig(t *testing.T, fault simredfish.Fault) (*rig, *node.Identity) {
	t.Helper()
	own := new(node.Identity)
	r := newRig(t, "lenovo", func(c *Config) {
		c.Witness = strictWitness{own}
		c.Retry = 0
	})
	*own = must(r.ReadIdentity(t.Context(), r.n))
	r.host.SetPower(true)
	require.NoError(t, r.bmc.SetFault(fault))
	return r, own
}

func TestAPartialSystemIsReadAndSwitched(t *testing.T) {
	t.Parallel()
	r, _ := newPartialRig(t, simredfish.PartialSystem)
	assert.Equal(t, reading{state: node.PowerOn}, poll(r.handle()))

	require.NoError(t, r.SetPower(t.Context(), r.n, bmc.Off, permit))
	assert.Equal(t, node.PowerOff, must(r.PowerState(t.Context(), r.n)))

	_, err := r.BootDevice(t.Context(), r.n)
	require.ErrorContains(t, err, "code 500")
}

func TestAPartialSystemIsComparedOnANewConnection(t *testing.T) { // I2
	t.Parallel()
	for fault, switched := range map[simredfish.Fault]bool{simredfish.PartialSystem: true, simredfish.PartialNameless: false} {
		r, _ := newPartialRig(t, simredfish.Closes)
		err := r.call(t.Context(), r.n, resets[bmc.Off].command, permit, func(m *machine) error {
			require.NoError(t, r.bmc.SetFault(fault))
			target := m.system.Action("ComputerSystem.Reset")
			_, err := m.send(engine.Request{Method: http.MethodPost, Path: target, Body: object{"ResetType": "ForceOff"}})
			return err
		})

		assert.Equal(t, switched, err == nil, "%s: %v", fault, err)
		assert.Equal(t, switched, !r.host.Power(), fault)
	}
}

func TestAPartialSystemMustShowTheNodesMachine(t *testing.T) { // I2
	t.Parallel()
	r, own := newPartialRig(t, simredfish.PartialNameless)
	require.ErrorContains(t, r.SetPower(t.Context(), r.n, bmc.Off, permit), "code 500")

	require.NoError(t, r.bmc.SetFault(simredfish.PartialSystem))
	*own = node.Identity{Serial: "another"}
	require.ErrorIs(t, r.SetPower(t.Context(), r.n, bmc.Off, permit), bmc.ErrOtherMachine)
	assert.Zero(t, r.bmc.Stats().Mutations)
}

func TestAPartialSystemIsNotSwitchedWhereTheRestMatters(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*node.Node){
		"flow":          func(n *node.Node) { n.Intent = &node.Intent{Steps: []node.StepSpec{{}}} },
		"guard":         func(n *node.Node) { n.Guard.Record(node.BMCTask{Step: "firmware.update"}) },
		"stored device": func(n *node.Node) { n.DriverInternalInfo = map[string]any{storedDevice: "disk"} },
	} {
		r, _ := newPartialRig(t, simredfish.PartialSystem)
		change(r.n)

		require.ErrorContains(t, r.SetPower(t.Context(), r.n, bmc.Reset, permit), "code 500", name)
		assert.Zero(t, r.bmc.Stats().Mutations, name)
	}
}

func TestAPartialSystemRulesOutNoWrite(t *testing.T) { // P12
	t.Parallel()
	r, _ := newPartialRig(t, simredfish.PartialSystem)
	r.host.SetPower(false) // so that it shows no boot
	before := r.bmc.Stats().Requests

	assert.Equal(t, node.WriteUnreadable, r.FindWrite(t.Context(), r.n).Sign)
	assert.Greater(t, r.bmc.Stats().Requests, before+1, "the tasks are read all the same")
}

// healthCounter counts what a reading says about health.
type healthCounter struct {
	sink
	reports int
}

func (c *healthCounter) HealthPolled(string)      { c.reports++ }
func (c *healthCounter) SignsPolled(health.Signs) { c.reports++ }

func TestAPartialSystemSaysNothingAboutHealth(t *testing.T) {
	t.Parallel()
	for fault, want := range map[simredfish.Fault]int{"": 2, simredfish.PartialSystem: 0} {
		r, _ := newPartialRig(t, fault)
		counter := &healthCounter{sink: make(sink, 1)}
		r.handle().Poll(counter)

		require.NoError(t, (<-counter.sink).err)
		assert.Equal(t, want, counter.reports, fault)
	}
}
