// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// These tests change which machine answers at an address, and look at what the simulated machines have suffered.

// identityRig has nodes m0, m1 and so on for all its machines, by one protocol.
type identityRig struct {
	*guardRig
	protocol string
}

// onIdentityRig runs a test for each protocol: "ipmi", "redfish" or "blades". Each blade has a chassis of its own.
func onIdentityRig(t *testing.T, machines int, protocols string, test func(identityRig), changes ...func(*Config)) {
	t.Helper()
	slow.Test(t, "it runs whole conductors")
	for _, protocol := range strings.Fields(protocols) {
		t.Run(protocol, func(t *testing.T) {
			onFakeClock(t, func(t *testing.T) {
				r := identityRig{&guardRig{flowRig: flowRig{t: t}, cfg: settings(t)}, protocol}
				r.cfg.Redfish.Pause, r.cfg.Redfish.PollInterval = 20*time.Millisecond, 0
				r.cfg.Health.Interval = 15 * time.Minute
				for _, change := range changes {
					change(&r.cfg)
				}
				r.c = start(t, r.cfg)
				r.bmcs = simtest.Fleet(t, func(c *sim.Config) {
					c.BMCs, c.Hardware = machines, sim.MixedHardware
					if protocol == "blades" {
						c.Blades = 1
					}
				})
				if protocol != "blades" {
					r.redfish = simtest.Redfish(t, r.bmcs, "hpe")
				}
				test(r)
			})
		})
	}
}

// add makes a manageable node for machine i.
func (r identityRig) add(name string, i int) {
	r.t.Helper()
	if r.protocol == "redfish" {
		r.enroll(name, i, "fake")
		return
	}
	info := r.bmcs.Bridging(i)
	info["ipmi_address"], info["ipmi_port"] = r.bmcs.Addr(i).Addr().String(), r.bmcs.Addr(i).Port()
	info["ipmi_username"], info["ipmi_password"] = "admin", "password"
	text, _ := json.Marshal(info)
	r.want(201, "POST", "nodes", fmt.Sprintf(`{"name":%q,"driver":"ipmi","deploy_interface":"fake","driver_info":%s}`, name, text))
	r.move(name, "manage", "", "manageable")
}

// freeAndProd makes machine 0 available and off, and machine 1 active, protected and on.
func (r identityRig) freeAndProd() {
	r.t.Helper()
	r.add("free", 0)
	r.move("free", "provide", "", "available")
	r.bmcs.BMC(1).SetPower(true)
	r.add("prod", 1)
	r.move("prod", "adopt", "", "active")
	r.set("prod", "/protected", "true")
}

func (r identityRig) rounds(count int) { time.Sleep(time.Duration(count) * r.cfg.SyncInterval) }

// changes counts the commands that may have changed machine i.
func (r identityRig) changes(i int) (count int) {
	if r.protocol == "redfish" {
		return r.redfish.BMC(i).Stats().Mutations
	}
	for _, c := range r.bmcs.BMC(i).Commands() {
		if strings.HasPrefix(c.Name, "chassis") || strings.HasPrefix(c.Name, "set boot") {
			count++
		}
	}
	return count
}

func (r identityRig) power(status int, name, target string, parts ...string) {
	r.t.Helper()
	r.want(status, "PUT", "nodes/"+name+"/states/power", fmt.Sprintf(`{"target":%q}`, target), parts...)
	r.rounds(3)
}

func (r identityRig) setAddress(name, address string) {
	r.t.Helper()
	key := map[bool]string{true: "redfish_address", false: "ipmi_address"}[r.protocol == "redfish"]
	r.set(name, "/driver_info/"+key, strconv.Quote(address))
}

// acceptOther returns the PATCH that names the machine which answers in place of a node's own.
func (r identityRig) acceptOther(name string) string {
	r.t.Helper()
	other := r.record(name).OtherMachine()
	require.NotNil(r.t, other)
	return fmt.Sprintf(`[{"op":"add","path":"/driver_info/accept_machine","value":%q}]`, cmp.Or(other.Serial, other.GUID.String()))
}

func TestAfterAnExchangeOfBoardsTheNodeInUseAcceptsFirst(t *testing.T) { // I5
	onIdentityRig(t, 2, "ipmi redfish", func(r identityRig) {
		r.freeAndProd()
		r.bmcs.ExchangeAddresses(0, 1)
		r.rounds(5)
		r.want(400, "PATCH", "nodes/free", r.acceptOther("free"), "first accept the machine that the other node has now")
		r.want(200, "PATCH", "nodes/prod", r.acceptOther("prod"))
		r.want(200, "PATCH", "nodes/free", r.acceptOther("free"))
		r.rounds(2)
		assert.Nil(r.t, r.record("free").OtherMachine())
		assert.Nil(r.t, r.record("prod").OtherMachine())
	})
}

func TestExchangedAddressesStopBothNodes(t *testing.T) { // I2, I3
	onIdentityRig(t, 2, "ipmi redfish blades", func(r identityRig) {
		r.freeAndProd()
		before := r.changes(0) + r.changes(1)
		r.bmcs.ExchangeAddresses(0, 1)
		r.rounds(5)

		assert.True(r.t, r.bmcs.BMC(1).Power(), "production runs")
		assert.False(r.t, r.bmcs.BMC(0).Power())
		assert.Equal(r.t, node.PowerOff, r.record("free").PowerState)
		assert.Equal(r.t, node.PowerOn, r.record("prod").PowerState)
		r.power(409, "free", "power off", "the machine of node prod")
		r.ask(409, "free", "active", "", "the machine of node prod")
		r.want(400, "PATCH", "nodes/free", `[{"op":"add","path":"/driver_info/accept_machine","value":true}]`, "node prod, which is in use")
		r.want(400, "PATCH", "nodes/free", r.acceptOther("free"), "node prod, which is in use")
		r.want(400, "PATCH", "nodes/prod", `[{"op":"add","path":"/driver_info/accept_machine","value":true}]`, "does not name it")
		r.want(200, "GET", "x/nodes/free/obstacles", "", `"wrong_machine"`)
		assert.Equal(r.t, before, r.changes(0)+r.changes(1))

		r.want(200, "GET", "x/problems", "", "has another machine", "the machine of node prod", "ferrite node set prod bmc=")
		fixes := regexp.MustCompile(`ferrite node set (\w+) bmc=(\S+)`).FindAllStringSubmatch(r.record("free").OtherMachine().Fix, -1)
		require.Len(r.t, fixes, 2)
		for _, fix := range fixes {
			r.setAddress(fix[1], fix[2])
			r.rounds(2)
		}
		assert.NotContains(r.t, r.want(200, "GET", "x/problems", ""), "has another machine")
		assert.Empty(r.t, r.record("free").LastError+r.record("prod").LastError)
		assert.Equal(r.t, before, r.changes(0)+r.changes(1))
		r.power(202, "free", "power on")
		assert.True(r.t, r.bmcs.BMC(0).Power())
	})
}

// No reading comes between the exchange and the request, so only the driver can notice it.
func TestACommandDoesNotFollowAnExchangedAddress(t *testing.T) { // I2
	onIdentityRig(t, 2, "ipmi redfish blades", func(r identityRig) {
		r.freeAndProd()
		r.want(202, "PUT", "nodes/free/maintenance", `{}`)
		before := r.changes(1)
		r.bmcs.ExchangeAddresses(0, 1)

		r.want(409, "PUT", "nodes/free/management/boot_device", `{"boot_device":"pxe"}`, "the machine of node prod")
		assert.Equal(r.t, before, r.changes(1))
		assert.True(r.t, r.record("free").WrongMachine())
		r.want(204, "DELETE", "nodes/free", "")
		assert.Equal(r.t, before, r.changes(1))
	})
}

func TestAFirmwareUpdateDoesNotFollowAnExchangedAddress(t *testing.T) { // I2
	onIdentityRig(t, 2, "redfish", func(r identityRig) {
		r.freeAndProd()
		r.move("free", "manage", "", "manageable")
		before := r.changes(1)
		r.bmcs.ExchangeAddresses(0, 1)
		r.move("free", "clean", `,"disable_ramdisk":true,"clean_steps":[`+updateStep("bios", "2.99")+`]`, "clean failed", "the machine of node prod")
		r.rounds(3)
		assert.Equal(r.t, before, r.changes(1))
		assert.True(r.t, r.bmcs.BMC(1).Power())
	})
}

func TestARunningUnknownMachineWaitsForOneCommand(t *testing.T) { // I5
	onIdentityRig(t, 2, "ipmi redfish blades", func(r identityRig) {
		r.freeAndProd()
		before := r.changes(0)
		r.bmcs.BMC(0).ReplaceBoard()
		r.bmcs.BMC(0).SetPower(true)
		if r.protocol == "blades" { // the session with its controller goes on, so the first command finds it
			r.power(202, "free", "power off")
		}
		r.rounds(3)
		r.power(409, "free", "power on", "SPARE0-1", "ferrite node accept free")
		assert.Equal(r.t, before, r.changes(0))

		r.set("free", "/driver_info/accept_machine", `"true"`)
		assert.NotContains(r.t, r.record("free").DriverInfo, node.AcceptKey)
		r.want(200, "GET", "x/nodes/free/timeline", "", "SPARE0-1", "it was accepted by")
		r.power(202, "free", "power off")
		assert.False(r.t, r.bmcs.BMC(0).Power())
	})
}

func TestARepairUnderMaintenanceNeedsNoCommand(t *testing.T) { // I5
	onIdentityRig(t, 2, "ipmi redfish blades", func(r identityRig) {
		r.freeAndProd()
		r.want(202, "PUT", "nodes/prod/maintenance", `{}`)
		r.power(202, "prod", "power off")
		r.bmcs.BMC(1).ReplaceBoard()
		r.power(202, "prod", "power on")
		assert.True(r.t, r.bmcs.BMC(1).Power())
		r.want(202, "DELETE", "nodes/prod/maintenance", "")
		r.rounds(3)
		assert.False(r.t, r.record("prod").Machine.Repaired)
		assert.Equal(r.t, "SPARE1-1", r.record("prod").Machine.Serial)
		assert.Empty(r.t, r.record("prod").LastError)
	})
}

func TestAStopEndsInMaintenanceWhenTheMachineIsBack(t *testing.T) { // I3
	onIdentityRig(t, 2, "ipmi redfish", func(r identityRig) {
		r.freeAndProd()
		r.bmcs.ExchangeAddresses(0, 1)
		r.rounds(5)
		r.want(202, "PUT", "nodes/free/maintenance", `{}`)
		r.rounds(3)
		require.True(r.t, r.record("free").WrongMachine())

		r.bmcs.ExchangeAddresses(0, 1)
		r.rounds(5)
		assert.False(r.t, r.record("free").WrongMachine())
	})
}

// enrollInUse makes a node for machine i that is marked as in use, and is never verified.
func (r identityRig) enrollInUse(name string, i int, password string) {
	r.t.Helper()
	driver, info := "ipmi", r.bmcs.Bridging(i)
	info["ipmi_address"], info["ipmi_port"] = r.bmcs.Addr(i).Addr().String(), r.bmcs.Addr(i).Port()
	info["ipmi_username"] = "admin"
	if r.protocol == "redfish" {
		driver, info = "redfish", r.redfish.DriverInfo(i)
	}
	info[driver+"_password"] = password
	text, _ := json.Marshal(info)
	r.want(201, "POST", "nodes", fmt.Sprintf(`{"name":%q,"driver":%q,"driver_info":%s}`, name, driver, text))
	r.want(200, "PATCH", "nodes/"+name, fmt.Sprintf(`[{"op":"add","path":"/retired","value":true},
		{"op":"add","path":"/retired_reason","value":%q},{"op":"add","path":"/maintenance","value":true}]`, node.InUsePrefix+"db"))
}

func TestAMachineThatWasEnrolledAsInUseIsNotTakenForANewBoard(t *testing.T) { // I5
	onIdentityRig(t, 2, "ipmi redfish", func(r identityRig) {
		r.add("free", 0)
		r.bmcs.BMC(1).SetPower(true)
		r.enrollInUse("prod", 1, "password")
		r.rounds(3)
		r.want(202, "PUT", "nodes/free/maintenance", `{}`)
		r.bmcs.ExchangeAddresses(0, 1)
		r.want(202, "DELETE", "nodes/free/maintenance", "")
		r.rounds(5)

		r.power(409, "free", "power off", "the machine of node prod")
		assert.True(r.t, r.bmcs.BMC(1).Power())
		assert.Equal(r.t, node.Enroll, r.record("prod").ProvisionState)
	})
}

func TestAWrongPasswordOfAMachineInUseIsTriedOnce(t *testing.T) {
	onIdentityRig(t, 1, "ipmi redfish", func(r identityRig) {
		r.enrollInUse("prod", 0, "wrong")
		r.rounds(3)
		refused := r.record("prod").Refused
		require.NotNil(r.t, refused)
		time.Sleep(time.Hour)
		assert.Equal(r.t, refused, r.record("prod").Refused)

		r.set("prod", "/driver_info/"+r.protocol+"_password", `"password"`)
		r.rounds(3)
		assert.NotNil(r.t, r.record("prod").Machine)
	})
}

func TestAMistypedAddressIsNotSwitchedOffOrFlashed(t *testing.T) { // I4
	onIdentityRig(t, 2, "redfish", func(r identityRig) {
		const flash = `,"disable_ramdisk":true,"clean_steps":[`
		r.add("m", 0)
		r.bmcs.BMC(1).SetPower(true)
		r.setAddress("m", r.redfish.URL(1))
		r.move("m", "clean", flash+updateStep("bios", "2.99")+`]`, "clean failed", "The node is stopped")
		r.want(202, "DELETE", "nodes/m/maintenance", "")
		r.move("m", "manage", "", "manageable")
		r.rounds(3)
		r.ask(409, "m", "clean", flash+updateStep("bios", "2.99")+`]`, "AC000001")
		assert.Zero(r.t, r.changes(1))
		assert.Equal(r.t, node.PowerUnknown, r.record("m").ShownPower())

		r.power(409, "m", "rebooting", "The node is stopped")
		assert.Zero(r.t, r.changes(1))
	})
}

func TestARackWithUselessGUIDsIsNeverStopped(t *testing.T) { // I1
	const machines = 4
	onIdentityRig(t, machines, "ipmi redfish", func(r identityRig) {
		same := uuid.MustParse("8a95d198-7f46-11e5-bf8b-08002704d48e")
		for i := range machines {
			r.bmcs.BMC(i).SetGUID(uuid.Nil)
			r.add(fmt.Sprint("m", i), i)
		}
		on := false
		for _, update := range []func(i int) uuid.UUID{
			func(int) uuid.UUID { return same },
			func(i int) uuid.UUID { return uuid.NewMD5(same, []byte{byte(i)}) },
			func(int) uuid.UUID { return same },
			func(int) uuid.UUID { return uuid.Nil },
		} {
			on = !on
			for i := range machines {
				r.bmcs.BMC(i).SetGUID(update(i))
			}
			r.power(202, "m0", map[bool]string{true: "power on", false: "power off"}[on])
			assert.Equal(r.t, on, r.bmcs.BMC(0).Power())
			time.Sleep(time.Hour)
			for i := range machines {
				n := r.record(fmt.Sprint("m", i))
				assert.Empty(r.t, n.LastError)
				assert.Nil(r.t, n.OtherMachine())
				assert.True(r.t, update(i) == uuid.Nil || n.Machine.GUID == node.GUID(update(i)), "m%d has %s", i, n.Machine.GUID)
			}
		}
	})
}

func TestIdentitiesAreLearnedQuietlyAfterAnUpgrade(t *testing.T) { // I1, P1
	const machines = 3
	onIdentityRig(t, machines, "ipmi redfish blades", func(r identityRig) {
		var before []*node.Node
		for i := range machines {
			r.add(fmt.Sprint("m", i), i)
		}
		r.rounds(30) // the first health checks commit too
		for i := range machines {
			before = append(before, r.record(fmt.Sprint("m", i)))
			r.storeMachine(fmt.Sprint("m", i), nil) // as 0.4.0 writes it
		}
		commits, sent := r.c.fleet.Stats().Commits, r.want(200, "GET", "x/notifications", "")
		r.rounds(10)
		count := func(list string) int { return strings.Count(list, `"event_type"`) }
		require.NotZero(r.t, count(sent))
		assert.Equal(r.t, count(sent), count(r.want(200, "GET", "x/notifications", "")))
		assert.Equal(r.t, commits+machines, r.c.fleet.Stats().Commits)
		for i, old := range before {
			n := r.record(old.Name)
			require.NotNil(r.t, n.Machine)
			assert.Equal(r.t, sim.MixedHardware(i).Serial, n.Machine.Serial)
			assert.NotZero(r.t, n.Machine.GUID)
			assert.Equal(r.t, old.UpdatedAt, n.UpdatedAt)
			assert.Equal(r.t, old.Outer, n.Outer)
		}
	})
}

func TestOneMachineByIPMIAndRedfishIsOneMachine(t *testing.T) { // I6, H3
	onIdentityRig(t, 1, "ipmi", func(r identityRig) {
		r.add("old", 0)
		r.enroll("new", 0, "fake")
		r.rounds(2)
		assert.Contains(r.t, r.record("old").LastError, r.record("new").UUID)

		require.NoError(r.t, r.redfish.BMC(0).SetFault(simredfish.SlowBoot))
		r.ask(202, "new", "clean", `,"disable_ramdisk":true,"clean_steps":[`+updateStep("bios", "2.99")+`]`)
		r.awaitTask("new", "the update", func(_ node.BMCTask, known bool) bool { return known })
		r.want(409, "PUT", "nodes/old/states/power", `{"target":"power off"}`, "has the same machine")
		time.Sleep(time.Hour)
		r.settles("new", "manageable")
		r.intact(0)

		r.power(202, "new", "power on")
		r.move("new", "adopt", "", "active")
		boots := r.bmcs.BMC(0).Condition().Boots
		r.rounds(10)
		assert.True(r.t, r.bmcs.BMC(0).Power())
		assert.Equal(r.t, boots, r.bmcs.BMC(0).Condition().Boots)
		r.ask(409, "old", "provide", "", "in use")
	})
}
