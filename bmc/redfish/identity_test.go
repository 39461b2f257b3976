// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/node"
)

// strictWitness expects one machine, and accepts no other.
type strictWitness struct{ machine *node.Identity }

func (w strictWitness) Expected(*node.Node) node.Identity { return *w.machine }

func (strictWitness) Host(*node.Node) string { return "" }

func (strictWitness) Reconsider(context.Context, *node.Node) error { return bmc.ErrOtherMachine }

// The addresses are exchanged after a call has read its system, and before it sends its command.
func TestACommandGoesOnlyOverAConnectionThatWasCompared(t *testing.T) { // I2
	for _, fault := range []simredfish.Fault{"", simredfish.Closes, simredfish.Redirects} {
		for _, auth := range []string{engine.AuthBasic, engine.AuthSession} {
			fleet := simtest.Fleet(t, nil)
			server := simtest.Redfish(t, fleet, "hpe")
			require.NoError(t, server.BMC(0).SetFault(fault))
			require.NoError(t, server.BMC(1).SetFault(fault))
			var own node.Identity
			d := newDriver(t, func(c *Config) { c.Witness, c.AuthType = strictWitness{&own}, auth })
			n := &node.Node{UUID: "U", Driver: "redfish", DriverInfo: server.DriverInfo(0)}
			own = must(d.ReadIdentity(t.Context(), n))
			require.NoError(t, d.SetPower(t.Context(), n, bmc.On, permit), "%s, %s", fault, auth)
			require.True(t, fleet.BMC(0).Power())

			err := d.call(t.Context(), n, "power on", permit, func(m *machine) error {
				fleet.ExchangeAddresses(0, 1)
				request := engine.Request{Method: http.MethodPost, Path: m.system.Action("ComputerSystem.Reset"), Body: object{"ResetType": "On"}}
				_, _ = m.send(request) // it may meet the broken connection
				_, err := m.send(request)
				return err
			})
			require.ErrorIs(t, err, bmc.ErrOtherMachine, "%s, %s", fault, auth)
			assert.Zero(t, server.BMC(1).Stats().Mutations, "%s, %s", fault, auth)
		}
	}
}

func TestAComparedCommandCostsNoFurtherRequest(t *testing.T) { // I2
	var own node.Identity
	r := newRig(t, "dell", func(c *Config) { c.Witness = strictWitness{&own} })
	found := must(r.ReadIdentity(t.Context(), r.n))
	requests := func(a bmc.Action) int {
		before := r.bmc.Stats().Requests
		require.NoError(t, r.SetPower(t.Context(), r.n, a, permit))
		return r.bmc.Stats().Requests - before
	}
	r.host.SetPower(true)
	uncompared := requests(bmc.Off)
	own = found
	r.host.SetPower(true)
	assert.Equal(t, uncompared, requests(bmc.Off))
}
