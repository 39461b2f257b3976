// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// These tests show what counts as a repair, and what a board at a changed address has to prove.

func flashByBMC() string {
	return `,"disable_ramdisk":true,"clean_steps":[` + updateStep("bios", "2.99") + `]`
}

// sendTo gives a node the address of machine i.
func (r identityRig) sendTo(name string, i int) {
	r.t.Helper()
	address := r.bmcs.Addr(i).Addr().String()
	if r.protocol == "redfish" {
		address = r.redfish.URL(i)
	}
	r.setAddress(name, address)
}

func TestMaintenanceAnnouncesARunningBoardOfAFreeNode(t *testing.T) { // I5
	onIdentityRig(t, 2, "ipmi redfish", func(r identityRig) {
		r.freeAndProd()
		r.want(202, "PUT", "nodes/free/maintenance", `{}`)
		r.bmcs.BMC(0).ReplaceBoard()
		r.bmcs.BMC(0).SetPower(true)
		r.want(202, "DELETE", "nodes/free/maintenance", "")
		r.rounds(5)

		assert.Equal(r.t, node.PowerOn, r.record("free").ShownPower())
		r.move("free", "active", "", "active")
	})
}

func TestAMachineThatIsOffAtAChangedAddressIsNeitherErasedNorFlashed(t *testing.T) { // I4
	onIdentityRig(t, 2, "redfish", func(r identityRig) {
		const unproven = "has yet to show a port or a disk"
		r.add("m", 0)
		r.sendTo("m", 1)
		r.move("m", "clean", flashByBMC(), "clean failed", unproven) // before any reading
		r.afterFailedCleaning("m")
		r.rounds(3)
		r.ask(409, "m", "clean", flashByBMC(), unproven)
		r.move("m", "clean", deleteVolumesByBMC, "clean failed", unproven)
		assert.Zero(r.t, r.changes(1))

		r.afterFailedCleaning("m")
		r.power(202, "m", "power on")
		assert.Equal(r.t, node.PowerOn, r.record("m").ShownPower())

		r.set("m", "/driver_info/accept_machine", `"AC000001"`)
		r.ask(202, "m", "clean", flashByBMC())
		time.Sleep(time.Hour)
		r.settles("m", "manageable")
	})
}

func TestANewBoardIsFlashedAtItsOldAddressOrWithAPort(t *testing.T) { // I4
	onIdentityRig(t, 3, "redfish", func(r identityRig) {
		r.add("stays", 0)
		r.addPort("stays", "52:54:00:00:00:99")
		r.bmcs.BMC(0).ReplaceBoard()
		r.rounds(3)
		r.sendTo("stays", 2) // a typing error that is corrected at once
		r.sendTo("stays", 0)

		r.add("moves", 1)
		r.addPort("moves", r.bmcs.MAC(2))
		r.bmcs.BMC(2).SetPower(true)
		r.sendTo("moves", 2)

		for _, name := range []string{"moves", "stays"} {
			r.ask(202, name, "clean", flashByBMC())
			time.Sleep(time.Hour)
			r.settles(name, "manageable")
		}
	})
}

func TestAStopAtAChangedAddressLetsHarmlessRequestsThrough(t *testing.T) { // I4
	onIdentityRig(t, 2, "ipmi redfish", func(r identityRig) {
		const path = "nodes/m/management/boot_device"
		r.add("m", 0)
		r.bmcs.BMC(1).SetPower(true)
		r.sendTo("m", 1)

		for _, device := range []string{"pxe", "disk"} { // before and after the stop
			r.want(204, "PUT", path, fmt.Sprintf(`{"boot_device":%q}`, device))
			r.want(200, "GET", path, "", device)
			r.power(409, "m", "power off", "The node is stopped")
		}
		r.power(202, "m", "power on")
		r.move("m", "adopt", "", "active")
	})
}

func TestAStrangerDoesNotProveItselfByAnInspection(t *testing.T) { // I4
	onIdentityRig(t, 4, "redfish", func(r identityRig) {
		r.bmcs.BMC(3).SetPower(true)
		for i, name := range []string{"off", "running"} {
			r.add(name, i)
			r.set(name, "/inspect_interface", `"redfish"`)
			r.sendTo(name, i+2)
			r.rounds(3)

			for range 2 {
				r.move(name, "inspect", "", "manageable")
				r.want(200, "GET", "nodes/"+name+"/ports", "", r.bmcs.MAC(i+2))
			}
			r.rounds(3)
			r.ask(409, name, "clean", flashByBMC())
		}
		r.move("off", "clean", deleteVolumesByBMC, "clean failed", "has yet to show a port or a disk")
	})
}

func TestTheMachinesOfABladeShareTheirNextSerialNumber(t *testing.T) { // I5
	for _, machines := range []int{2, 4} {
		onIdentityRig(t, machines, "redfish", func(r identityRig) {
			for i := range machines {
				r.bmcs.BMC(i).SetGUID(uuid.Nil)
				r.bmcs.BMC(i).SetSerial("HA1001")
				r.add(fmt.Sprint("m", i), i)
			}
			for i := range machines {
				r.bmcs.BMC(i).SetSerial("HA2002")
			}

			for i := range machines {
				r.power(202, fmt.Sprint("m", i), "power on")
				assert.True(r.t, r.bmcs.BMC(i).Power(), "machine %d of %d", i, machines)
			}
		})
	}
}

func TestTheStopsOfRelease060AreJudgedAgain(t *testing.T) { // I3
	onIdentityRig(t, 4, "ipmi redfish", func(r identityRig) {
		for i, c := range []struct{ runs, announced, moved, staysStopped bool }{
			{runs: true, announced: true},
			{moved: true},
			{runs: true, announced: true, moved: true},
			{runs: true, moved: true, staysStopped: true},
		} {
			name := fmt.Sprint("m", i)
			r.add(name, i)
			r.want(202, "PUT", "nodes/"+name+"/maintenance", `{}`) // so that no reading brings the verdict
			r.bmcs.BMC(i).SetPower(c.runs)

			known := r.record(name).Machine.Copy()
			known.Other = &node.OtherMachine{Identity: known.Identity, Tolerated: c.moved, Note: "Another machine."}
			known.Identity = node.Identity{GUID: node.GUID{1, byte(i)}, Serial: "OLD" + name}
			known.Repaired, known.Readdressed = c.announced, c.moved
			if c.moved {
				known.Left = "192.0.2.1 623"
			}
			r.storeMachine(name, &known)
			r.rounds(3)

			now := r.record(name)
			require.Equal(r.t, c.staysStopped, now.OtherMachine() != nil, "%+v", c)
			require.Equal(r.t, c.moved && !c.staysStopped, now.Machine.AwaitsProof(), "%+v", c)
		}
	})
}

func TestTheAgentProvesANewBoardAtAChangedAddress(t *testing.T) { // I4, D1
	slow.Costly(t)
	onDisks(t, map[string]func(flowRig, int){
		"with the node's card and disk": func(r flowRig, i int) {
			name := r.inspected(i, []agents.Drive{localDrive("sda", "OS", 480)})
			address := r.bmcs.Addr(i + 1).Addr().String()
			r.bmcs.BMC(i).ReplaceBoard()
			r.bmcs.ExchangeAddresses(i, i+1)
			r.set(name, "/driver_info/ipmi_address", strconv.Quote(address))
			time.Sleep(5 * time.Minute)
			r.want(200, "GET", "x/nodes/"+name+"/obstacles", "", "unproven_machine")

			r.moveChanges(i, "provide", "available", []string{"OS"})
			assert.NotContains(r.t, r.want(200, "GET", "x/nodes/"+name+"/obstacles", ""), "unproven_machine")
		},
	})
}

func TestASlowFRUDoesNotMakeAMachineLookLikeItsNeighbour(t *testing.T) { // I6
	onIdentityRig(t, 2, "ipmi", func(r identityRig) {
		for i := range 2 {
			r.bmcs.BMC(i).SetGUID(uuid.MustParse("a54b31ff-c58f-55c9-a136-e14995a1e5b8"))
		}
		r.bmcs.BMC(0).SetPower(true)
		r.add("prod", 0)
		r.move("prod", "adopt", "", "active")

		r.bmcs.BMC(1).SetLatency(600 * time.Millisecond)
		r.add("new", 1)
		require.Nil(r.t, r.record("new").OtherMachine())
		assert.NotEmpty(r.t, r.record("new").Machine.Serial)
	})
}

func TestASlowFRUDoesNotLetAWrongSerialNumberPass(t *testing.T) { // F6
	onIdentityRig(t, 1, "ipmi", func(r identityRig) {
		r.bmcs.BMC(0).SetLatency(600 * time.Millisecond)
		addr := r.bmcs.Addr(0)
		r.want(201, "POST", "nodes", fmt.Sprintf(`{"name":"m","driver":"ipmi","deploy_interface":"fake","driver_info":{"ipmi_address":%q,
			"ipmi_port":%d,"ipmi_username":"admin","ipmi_password":"password","expected_serial":"WRONG"}}`, addr.Addr(), addr.Port()))
		r.move("m", "manage", "", "manageable")

		assert.Contains(r.t, r.record("m").MaintenanceReason, "WRONG")
	})
}
