// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// makeAlike gives machine i the values of its whole rack.
func (r identityRig) makeAlike(i int, guid uuid.UUID, serial string) {
	r.bmcs.BMC(i).SetGUID(guid)
	r.bmcs.BMC(i).SetSerial(serial)
}

// onAlikeMachines runs a test with a free node and one in use, whose values are missing, and then with ones whose values are equal.
func onAlikeMachines(t *testing.T, test func(identityRig)) {
	for serial, guid := range map[string]uuid.UUID{"0000000": uuid.Nil, "EQUAL": uuid.MustParse("a54b31ff-c58f-55c9-a136-e14995a1e5b8")} {
		onIdentityRig(t, 2, "ipmi redfish", func(r identityRig) {
			for i := range 2 {
				r.makeAlike(i, guid, serial)
			}
			r.freeAndProd()
			r.rounds(3)
			test(r)
		})
	}
}

func TestAlikeMachinesDoNotExchangeTheirAddressesUnnoticed(t *testing.T) { // I1, H2
	onAlikeMachines(t, func(r identityRig) {
		r.bmcs.ExchangeAddresses(0, 1)
		r.power(202, "free", "power off")
		require.True(r.t, r.bmcs.BMC(1).Power(), "production runs")
		assert.False(r.t, r.bmcs.BMC(0).Power())
		r.power(409, "free", "power off", "the machine of node prod")

		r.bmcs.ExchangeAddresses(0, 1)
		r.rounds(3)
		assert.Nil(r.t, r.record("free").OtherMachine())
		assert.Nil(r.t, r.record("prod").OtherMachine())
		assert.True(r.t, r.bmcs.BMC(1).Power(), "production runs")
	})
}

func TestExchangedBoardsOfAlikeMachinesAreAcceptedByTheirMACAddresses(t *testing.T) { // I5
	onAlikeMachines(t, func(r identityRig) {
		r.bmcs.ExchangeAddresses(0, 1)
		r.power(202, "prod", "power on")
		r.power(409, "prod", "power on", "--machine MAC")
		r.want(200, "PATCH", "nodes/prod", fmt.Sprintf(`[{"op":"add","path":"/driver_info/accept_machine","value":%q}]`, r.bmcs.BMC(0).MAC()))
		r.rounds(3)
		assert.Nil(r.t, r.record("prod").OtherMachine())
		assert.Nil(r.t, r.record("free").OtherMachine())
	})
}

func TestANewBoardOfAnAlikeMachineNeedsNoCommand(t *testing.T) { // H7
	onAlikeMachines(t, func(r identityRig) {
		was := r.bmcs.BMC(1).Board()
		r.bmcs.BMC(1).ReplaceBoard()
		r.makeAlike(1, *was.GUID, was.Serial)
		r.power(202, "prod", "power off")
		assert.False(r.t, r.bmcs.BMC(1).Power())
		assert.Equal(r.t, r.bmcs.BMC(1).MAC().String(), r.record("prod").Machine.MAC)
	})
}

func TestOnlyAlikeMachinesAreAskedForAMACAddressAndOnlyOnce(t *testing.T) { // I1, P1
	onIdentityRig(t, 2, "ipmi redfish", func(r identityRig) {
		r.freeAndProd()
		r.power(202, "free", "power on")
		assert.Empty(r.t, r.record("free").Machine.MAC)
	})
	onAlikeMachines(t, func(r identityRig) {
		learned := r.record("free")
		require.Equal(r.t, r.bmcs.BMC(0).MAC().String(), learned.Machine.MAC)
		r.bmcs.BMC(0).ReplaceBoard() // a further question would find its address
		was := r.bmcs.BMC(1).Board()
		r.makeAlike(0, *was.GUID, was.Serial)
		r.rounds(5)
		assert.Equal(r.t, learned.Rev, r.record("free").Rev)
	})
}
