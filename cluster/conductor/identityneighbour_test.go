// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

// These tests show what the records of other nodes mean for a node's own machine.

func TestAnOutageMakesNoSpareBoardOfANeighbour(t *testing.T) { // I5
	onIdentityRig(t, 2, "ipmi", func(r identityRig) {
		r.freeAndProd()
		r.set("prod", "/protected", "false")
		r.bmcs.BMC(0).SetDead(true)
		r.bmcs.BMC(1).SetDead(true)
		r.rounds(15)
		require.Equal(r.t, node.FaultPower, r.record("free").Fault)
		require.Equal(r.t, node.FaultPower, r.record("prod").Fault)

		before := r.changes(0)
		r.bmcs.ExchangeAddresses(0, 1)
		r.bmcs.BMC(0).SetDead(false)
		r.rounds(10)

		r.ask(409, "prod", "deleted", "", "the machine of node free")
		assert.Equal(r.t, before, r.changes(0))
	})
}

func TestADonorsBoardNeedsMaintenanceOrAnAcceptance(t *testing.T) { // I5
	onIdentityRig(t, 4, "ipmi redfish", func(r identityRig) {
		for i, name := range []string{"announced", "unannounced"} {
			donor := fmt.Sprint("donor", i)
			r.add(name, i)
			r.add(donor, i+2)
			r.set(donor, "/retired", "true")
		}
		r.want(202, "PUT", "nodes/announced/maintenance", `{}`)
		r.bmcs.ExchangeAddresses(0, 2)
		r.bmcs.ExchangeAddresses(1, 3)
		r.rounds(3)

		r.power(202, "announced", "power on")
		assert.True(r.t, r.bmcs.BMC(2).Power())

		r.power(409, "unannounced", "power on", "the machine of node donor1")
		r.want(200, "PATCH", "nodes/unannounced", r.acceptOther("unannounced"))
		r.power(202, "unannounced", "power on")
		assert.True(r.t, r.bmcs.BMC(3).Power())
	})
}

func TestEqualMachinesGetTheirOwnValuesInTurn(t *testing.T) { // I1
	onIdentityRig(t, 3, "ipmi redfish", func(r identityRig) {
		names := []string{"m0", "m1", "m2"}
		for i, name := range names {
			r.bmcs.BMC(i).SetGUID(uuid.MustParse("8a95d198-7f46-11e5-bf8b-08002704d48e"))
			r.bmcs.BMC(i).SetSerial("RACK7")
			r.bmcs.BMC(i).SetPower(true)
			r.add(name, i)
		}
		for _, name := range names {
			r.move(name, "adopt", "", "active")
		}

		for i := range names {
			r.bmcs.BMC(i).SetGUID(uuid.MustParse(fmt.Sprint("5c1e77a0-7f46-11e5-bf8b-08002704d48", i)))
			r.bmcs.BMC(i).SetSerial(fmt.Sprint("OWN", i))
			r.bmcs.BMC(i).Restart()
			r.rounds(5)
		}

		for i, name := range names {
			r.power(202, name, "rebooting")
			assert.Empty(r.t, r.record(name).LastError)
			assert.Equal(r.t, fmt.Sprint("OWN", i), r.record(name).Machine.Serial)
		}
	})
}
