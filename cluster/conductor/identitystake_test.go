// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
	"ferrite/persistence"
)

// These tests show with the real drivers that a node stops only if somebody's machine is at stake.

const deleteVolumesByBMC = `,"disable_ramdisk":true,"clean_steps":[{"interface":"raid","step":"delete_configuration"}]`

func (r identityRig) addPort(name, mac string) {
	r.t.Helper()
	r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":%q}`, r.record(name).UUID, mac))
}

// storeMachine replaces what a node's record says about its machine.
func (r identityRig) storeMachine(name string, known *node.KnownMachine) {
	r.t.Helper()
	n := r.record(name).Clone()
	n.Machine = known
	key := persistence.Key{Kind: persistence.KindNode, ID: n.UUID}
	_, err := r.c.store.Commit(r.t.Context(), persistence.Tx{
		If: []persistence.Cond{{Key: key, Rev: n.Rev}}, Put: []persistence.Put{{Key: key, Value: n, Uniq: []string{"name/" + n.Name}}},
	})
	require.NoError(r.t, err)
}

func TestANewBoardThatIsOffNeedsNoCommand(t *testing.T) { // I5
	onIdentityRig(t, 1, "ipmi redfish blades", func(r identityRig) {
		r.add("m", 0)
		r.bmcs.BMC(0).ReplaceBoard()
		r.power(202, "m", "power on")

		assert.True(r.t, r.bmcs.BMC(0).Power())
		r.want(200, "GET", "x/nodes/m/timeline", "", "SPARE0-1", "it is switched off")
	})
}

func TestTheFirstBootDeviceReachesANewBoardButNoStranger(t *testing.T) { // I2, I5
	onIdentityRig(t, 2, "ipmi redfish blades", func(r identityRig) {
		const path, body = "nodes/m/management/boot_device", `{"boot_device":"disk","persistent":true}`
		r.add("m", 0)
		r.want(204, "PUT", path, `{"boot_device":"pxe"}`) // it leaves a session with the needed privilege

		r.bmcs.BMC(0).ReplaceBoard()
		r.want(204, "PUT", path, body)
		r.want(200, "GET", path, "", `"disk"`)

		r.bmcs.BMC(1).SetPower(true)
		r.bmcs.ExchangeAddresses(0, 1)
		r.want(409, "PUT", path, body, "a machine that no node has")
		assert.Zero(r.t, r.changes(1))
	})
}

func TestANewBoardIsSeenBeforeItStartsWhereTheOldOneHadNoGUID(t *testing.T) { // I5
	onIdentityRig(t, 1, "ipmi", func(r identityRig) {
		r.bmcs.BMC(0).SetGUID(uuid.Nil)
		r.add("m", 0)
		r.bmcs.BMC(0).ReplaceBoard()
		r.power(202, "m", "power on")

		assert.Nil(r.t, r.record("m").OtherMachine())
		assert.Equal(r.t, "SPARE0-1", r.record("m").Machine.Serial)
	})
}

func TestARunningNewBoardIsKnownByItsPort(t *testing.T) { // I5
	onIdentityRig(t, 1, "redfish", func(r identityRig) {
		r.add("m", 0)
		r.addPort("m", r.bmcs.MAC(0))
		r.bmcs.BMC(0).ReplaceBoard()
		r.bmcs.BMC(0).SetPower(true)
		r.rounds(3)

		r.want(200, "GET", "x/nodes/m/timeline", "", "it has a port or a disk of this node")
		r.move("m", "clean", deleteVolumesByBMC, "manageable")
	})
}

func TestAStrangerThatIsOffKeepsItsVolumes(t *testing.T) { // I5
	onIdentityRig(t, 2, "redfish", func(r identityRig) {
		r.add("m", 0)
		r.addPort("m", r.bmcs.MAC(0))
		own := r.record("m").Machine.Identity
		r.bmcs.ExchangeAddresses(0, 1)
		r.move("m", "clean", deleteVolumesByBMC, "clean failed", "has yet to show a port or a disk")
		assert.Zero(r.t, r.changes(1))

		r.bmcs.ExchangeAddresses(0, 1)
		r.afterFailedCleaning("m")
		r.move("m", "clean", deleteVolumesByBMC, "manageable")
		assert.Equal(r.t, own, r.record("m").Machine.Identity)
	})
}

func TestANewNodeLeavesAKnownMachineInUseAlone(t *testing.T) { // I1, I3
	onIdentityRig(t, 3, "ipmi redfish", func(r identityRig) {
		r.freeAndProd()
		r.want(202, "PUT", "nodes/prod/maintenance", `{}`)
		before := r.changes(1)
		r.bmcs.ExchangeAddresses(1, 2)
		r.add("new", 1)

		r.ask(409, "new", "provide", "", "the machine of node prod, which is in use")
		r.power(409, "new", "power off")
		r.want(400, "PATCH", "nodes/new", r.acceptOther("new"), "node prod, which is in use")
		r.want(200, "GET", "x/problems", "", "has another machine", "address of node new leads to this machine")
		assert.Equal(r.t, before, r.changes(1))

		r.bmcs.ExchangeAddresses(1, 2)
		r.rounds(5)
		assert.NotContains(r.t, r.want(200, "GET", "x/problems", ""), "leads to")
		r.move("new", "provide", "", "available")
	})
}

func TestANodeThatWasNeverAskedLooksBeforeItCuts(t *testing.T) { // I1
	onIdentityRig(t, 2, "ipmi redfish", func(r identityRig) {
		r.freeAndProd()
		r.want(202, "PUT", "nodes/free/maintenance", `{}`)
		r.storeMachine("free", nil)
		before := r.changes(1)
		r.bmcs.ExchangeAddresses(0, 1)
		r.rounds(3)

		r.power(202, "free", "power off")
		assert.Equal(r.t, before, r.changes(1))
		assert.True(r.t, r.record("free").WrongMachine())
	})
}

func TestAChangeOfDriverRemembersTheMachine(t *testing.T) { // I4
	onIdentityRig(t, 2, "ipmi", func(r identityRig) {
		r.add("m", 0)
		r.bmcs.BMC(1).SetPower(true)
		info, _ := json.Marshal(r.redfish.DriverInfo(1))
		r.want(200, "PATCH", "nodes/m?reset_interfaces=true",
			fmt.Sprintf(`[{"op":"add","path":"/driver","value":"redfish"},{"op":"add","path":"/driver_info","value":%s}]`, info))
		r.protocol = "redfish"

		r.power(202, "m", "rebooting") // before any reading
		r.ask(409, "m", "clean", `,"disable_ramdisk":true,"clean_steps":[`+updateStep("bios", "2.99")+`]`, "a machine that no node has")
		assert.Zero(r.t, r.changes(1))

		r.setAddress("m", r.redfish.URL(0))
		r.power(202, "m", "power on")
		assert.True(r.t, r.bmcs.BMC(0).Power())
		assert.Nil(r.t, r.record("m").OtherMachine())
	})
}

func TestTheSyncReadsTheSerialBeforeItSwitchesOff(t *testing.T) { // I2
	onIdentityRig(t, 2, "ipmi", func(r identityRig) {
		for i := range 2 {
			r.bmcs.BMC(i).SetGUID(uuid.MustParse("8a95d198-7f46-11e5-bf8b-08002704d48e"))
		}
		r.freeAndProd()
		r.rounds(2)
		before := r.changes(1)
		r.bmcs.ExchangeAddresses(0, 1)
		r.rounds(5)
		assert.Equal(r.t, before, r.changes(1))
		assert.True(r.t, r.record("free").WrongMachine())

		r.bmcs.ExchangeAddresses(0, 1)
		r.rounds(5)
		assert.False(r.t, r.record("free").WrongMachine())
	})
}

func TestOurOwnUpdateMayChangeTheGUID(t *testing.T) { // I5
	onIdentityRig(t, 1, "redfish", func(r identityRig) {
		r.bmcs.BMC(0).SetSerial("0123456789")
		r.add("m", 0)
		require.NoError(r.t, r.redfish.BMC(0).SetFault(simredfish.SlowBoot))
		r.ask(202, "m", "clean", `,"disable_ramdisk":true,"clean_steps":[`+updateStep("bios", "2.99")+`]`)
		r.awaitTask("m", "the update", func(t node.BMCTask, _ bool) bool { return t.Seen })

		r.bmcs.BMC(0).SetGUID(uuid.MustParse("8a95d198-7f46-11e5-bf8b-08002704d48e"))
		time.Sleep(time.Hour)
		r.settles("m", "manageable")
		r.want(200, "GET", "x/nodes/m/timeline", "", "it follows an update")
	})
}

func TestAnUpdateThatHasNotBegunExcusesNoGUID(t *testing.T) { // I5
	onIdentityRig(t, 2, "redfish", func(r identityRig) {
		for i := range 2 {
			r.bmcs.BMC(i).SetSerial("0123456789")
		}
		r.add("m", 0)
		r.bmcs.BMC(1).SetPower(true)
		r.bmcs.ExchangeAddresses(0, 1)

		r.move("m", "clean", `,"disable_ramdisk":true,"clean_steps":[`+updateStep("bios", "2.99")+`]`, "clean failed", "--machine GUID")
		assert.Zero(r.t, r.changes(1))
	})
}

func TestTheStopsOfTheLastReleaseAreJudgedAgain(t *testing.T) { // I3
	onIdentityRig(t, 3, "ipmi redfish", func(r identityRig) {
		r.freeAndProd()
		r.add("sled", 2)
		r.want(202, "PUT", "nodes/free/maintenance", `{}`)
		stop := func(name string, own node.Identity, taken bool) {
			known := r.record(name).Machine
			other := &node.OtherMachine{Identity: known.Identity, Taken: taken, Note: "The node is stopped."}
			r.storeMachine(name, &node.KnownMachine{Identity: own, Source: known.Source, Other: other})
		}
		stop("free", node.Identity{GUID: node.GUID{1}, Serial: "OLD1"}, false)
		stop("prod", node.Identity{GUID: node.GUID{2}, Serial: "OLD2"}, false)
		stop("sled", node.Identity{GUID: r.record("sled").Machine.GUID, Serial: "OLD3"}, true)
		r.rounds(3)

		assert.False(r.t, r.record("free").WrongMachine(), "its new board is off")
		assert.False(r.t, r.record("sled").WrongMachine(), "it has kept its GUID")
		assert.True(r.t, r.record("prod").WrongMachine(), "an unknown machine runs there")
	})
}
