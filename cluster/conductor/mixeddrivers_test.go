// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/clustertest"
	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// mixedRig is a cluster of three whose conductors can be restarted with other drivers. Requests go to c1, which is never restarted.
type mixedRig struct {
	*guardRig
	cs   [3]*Conductor
	cfgs [3]Config
	log  *lines
}

func onMixedRig(t *testing.T, changes [3]func(*node.Policy), test func(*mixedRig)) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		r := &mixedRig{guardRig: &guardRig{flowRig: flowRig{t: t}}, log: &lines{}}
		network := clustertest.NewNetwork()
		var join []string
		for i := range r.cfgs {
			cfg := oneOf(t, network, fmt.Sprint("c", i+1), join...)
			cfg.Logger, cfg.LockRetry = slog.New(slog.NewTextHandler(r.log, nil)), 0
			cfg.Redfish.Pause, cfg.Redfish.PollInterval = 20*time.Millisecond, 0
			r.cfgs[i] = cfg
			r.begin(i, changes[i])
			join = []string{r.cs[0].membership.Addr()}
		}
		agree(t, r.cs[:]...)
		testwait.Until(t, "all vote", func() bool { _, voter, _ := r.cs[2].store.Role(); return voter })
		r.c, r.bmcs = r.cs[0], simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 2 })
		r.redfish = simtest.Redfish(t, r.bmcs, "hpe")
		test(r)
	})
}

func (r *mixedRig) configured(i int, change func(*node.Policy)) Config {
	cfg := r.cfgs[i]
	cfg.Policy.Enabled = maps.Clone(cfg.Policy.Enabled)
	change(&cfg.Policy)
	return cfg
}

func (r *mixedRig) begin(i int, change func(*node.Policy)) {
	r.cs[i] = start(r.t, r.configured(i, change))
}

func (r *mixedRig) roll(i int, change func(*node.Policy)) {
	stop(r.t, r.cs[i])
	r.begin(i, change)
	agree(r.t, r.cs[:]...)
}

func (r *mixedRig) awaitOwner(name, owner string) {
	r.t.Helper()
	testwait.Until(r.t, fmt.Sprintf("%s to be placed on %q", name, owner), func() bool {
		return field(r.want(200, "GET", "nodes/"+name, ""), "conductor") == owner
	})
}

func (r *mixedRig) flash(name string) {
	r.t.Helper()
	require.NoError(r.t, r.redfish.BMC(0).SetFault(simredfish.TaskStalls))
	r.ask(202, name, "clean", `,"disable_ramdisk":true,"clean_steps":[`+updateStep("bios", "2.1")+`]`)
	testwait.Until(r.t, "the flash", r.redfish.BMC(0).Writing)
}

func allDrivers(*node.Policy) {}
func onlyIPMI(p *node.Policy) { p.HardwareTypes = []string{"ipmi"} }

func lacking(kind, name string) func(*node.Policy) {
	return func(p *node.Policy) {
		p.Enabled[kind] = slices.DeleteFunc(slices.Clone(p.Enabled[kind]), func(s string) bool { return s == name })
	}
}

func TestAHardwareTypeIsEnabledAndDisabledOneConductorAtATime(t *testing.T) { // L4
	onMixedRig(t, [3]func(*node.Policy){onlyIPMI, onlyIPMI, onlyIPMI}, func(r *mixedRig) {
		r.want(400, "POST", "nodes", `{"driver":"redfish"}`, "No valid host was found")
		r.want(404, "GET", "drivers/redfish", "")

		r.roll(2, allDrivers)
		r.want(200, "GET", "drivers/redfish", "", `"hosts":["c3"]`, `"default_power_interface":"redfish"`)
		r.want(200, "GET", "drivers/redfish/properties", "", "redfish_address")
		r.want(200, "GET", "conductors/c2", "", `"drivers":["ipmi"]`)
		r.enroll("m", 0, "fake")
		r.awaitOwner("m", "c3")
		r.want(200, "GET", "nodes/m/validate", "", `"power":{"result":true`, `"management":{"result":true`)
		r.want(200, "GET", "nodes/m/management/boot_device/supported", "", "pxe")
		r.want(202, "PUT", "nodes/m/states/power", `{"target":"power on"}`)
		r.settles("m", "manageable", `"power_state":"power on"`)
		status := r.want(200, "GET", "x/cluster", "", "only c3 takes nodes with hardware type fake-hardware or hardware type redfish")
		assert.NotContains(r.t, status, "left alone")
		require.ErrorContains(r.t, r.cs[2].parts().SetState(r.t.Context(), "draining"), "has the drivers for 1 node of c3")

		r.roll(1, allDrivers)
		r.want(200, "GET", "drivers/redfish", "", `"hosts":["c2","c3"]`)
		r.roll(2, onlyIPMI)
		r.awaitOwner("m", "c2")
		r.want(202, "PUT", "nodes/m/states/power", `{"target":"power off"}`)
		r.settles("m", "manageable", `"power_state":"power off"`)

		r.roll(1, onlyIPMI)
		r.awaitOwner("m", "")
		r.want(404, "PUT", "nodes/m/states/power", `{"target":"power on"}`, "No valid host was found")
		r.want(200, "GET", "x/cluster", "", "1 node is left alone")
		r.want(204, "DELETE", "nodes/m", "")
	})
}

func TestAFlowWaitsForTheOnlyConductorWithItsDriver(t *testing.T) { // L4, S17
	onMixedRig(t, [3]func(*node.Policy){onlyIPMI, onlyIPMI, allDrivers}, func(r *mixedRig) {
		r.enroll("m", 0, "fake")
		r.flash("m")
		r.want(200, "GET", "x/cluster", "", "only c3 can watch the firmware work of 1 node")

		stop(r.t, r.cs[2])
		r.awaitOwner("m", "")
		before, requests := r.record("m").Rev, r.redfish.BMC(0).Stats().Requests
		r.want(404, "PUT", "nodes/m/states/power", `{"target":"power on"}`, "No valid host was found", "last enabled on c3")
		r.want(400, "PUT", "nodes/m/maintenance", `{}`, "No valid host was found")
		r.want(400, "POST", "nodes", `{"driver":"redfish"}`, "No valid host was found")
		r.want(200, "GET", "x/cluster", "", "no running conductor can watch the firmware work of 1 node", "no conductor manages 1 node")
		time.Sleep(time.Minute)
		assert.Equal(r.t, before, r.record("m").Rev)
		assert.Equal(r.t, requests, r.redfish.BMC(0).Stats().Requests)

		r.begin(2, allDrivers)
		require.NoError(r.t, r.redfish.BMC(0).SetFault(""))
		r.settles("m", "manageable")
		r.intact(0)

		stop(r.t, r.cs[2])
		r.awaitOwner("m", "")
		r.want(400, "DELETE", "nodes/m", "")
		testwait.Until(r.t, "the eviction", func() bool { return r.c.parts().Evict(r.t.Context(), "c3") == nil })
		testwait.Until(r.t, "a keeper of the record", func() bool { status, _ := r.send("DELETE", "nodes/m", ""); return status == 204 })
	})
}

func TestAStepOfAnInterfaceThatNoConductorHasIsRefused(t *testing.T) { // L4
	onMixedRig(t, [3]func(*node.Policy){onlyIPMI, onlyIPMI, allDrivers}, func(r *mixedRig) {
		r.enroll("m", 0, "fake")
		r.roll(2, lacking("firmware", "redfish"))
		r.awaitOwner("m", "c3")
		body := `{"target":"clean","disable_ramdisk":true,"clean_steps":[` + updateStep("bios", "2.1") + `]}`
		r.want(400, "PUT", "nodes/m/states/provision", body, "enabled_firmware_interfaces")
		r.settles("m", "manageable")
	})
}

func TestTheLastConductorThatCanWatchAFirmwareWriteSaysSo(t *testing.T) { // S17
	noFirmware := lacking("firmware", "redfish")
	onMixedRig(t, [3]func(*node.Policy){onlyIPMI, allDrivers, allDrivers}, func(r *mixedRig) {
		const last, lost = "only c3 can watch the firmware work", "no running conductor can watch the firmware work"
		r.enroll("m", 0, "fake")
		r.flash("m")
		r.roll(1, noFirmware)
		r.awaitOwner("m", "c3")
		assert.Zero(r.t, r.log.count("can watch"), "c2 was not the last one")
		r.want(200, "GET", "x/cluster", "", "only c3 has all interfaces of 1 node with hardware type redfish")

		require.ErrorContains(r.t, r.cs[2].parts().SetState(r.t.Context(), "draining"), last)
		require.NoError(r.t, r.cs[2].Reload(r.configured(2, allDrivers)))
		assert.Zero(r.t, r.log.count(last))
		require.NoError(r.t, r.cs[2].Reload(r.configured(2, noFirmware)))
		assert.True(r.t, r.log.has(last, r.record("m").UUID, "firmware interface redfish"))
		r.roll(2, noFirmware)
		assert.Equal(r.t, []int{2, 1}, []int{r.log.count(last), r.log.count(lost)})

		time.Sleep(time.Minute)
		r.want(400, "PUT", "nodes/m/states/power", `{"target":"power off"}`, "must not be interrupted")
		r.roll(1, allDrivers)
		require.NoError(r.t, r.redfish.BMC(0).SetFault(""))
		r.settles("m", "manageable")
		r.intact(0)
	})
}

func TestNodesOfOneBMCWithDifferentOwnersProtectEachOther(t *testing.T) { // S15, G2
	onMixedRig(t, [3]func(*node.Policy){onlyIPMI, lacking("boot", "pxe"), lacking("boot", "http")}, func(r *mixedRig) {
		address, login := r.twoSystems(), r.bmcs.Config()
		for i, boot := range []string{"http", "pxe"} {
			r.want(201, "POST", "nodes", fmt.Sprintf(`{"name":%q,"driver":"redfish","deploy_interface":"fake","boot_interface":%[1]q,"driver_info":{"redfish_address":%q,`+
				`"redfish_system_id":"/redfish/v1/Systems/%d","redfish_username":%q,"redfish_password":%q,"redfish_auth_type":"basic"}}`,
				boot, address, i+1, login.User, login.Password))
			r.move(boot, "manage", "", "manageable")
		}
		r.awaitOwner("http", "c2")
		r.awaitOwner("pxe", "c3")
		r.flash("http")
		require.ErrorContains(r.t, newJobUser(r.t, r.c).ResetBMC(r.t.Context(), "pxe", false), "http")
		assert.NotContains(r.t, strings.Join(r.redfish.BMC(0).Stats().Log, "\n"), "Manager.Reset")

		r.set("pxe", "/boot_interface", `"http"`)
		r.awaitOwner("pxe", "c2")
	})
}

func TestPowerAndMaintenanceNeedOnlyTheirOwnDrivers(t *testing.T) { // L4
	noVendor := lacking("vendor", "redfish")
	onMixedRig(t, [3]func(*node.Policy){onlyIPMI, noVendor, allDrivers}, func(r *mixedRig) {
		r.enroll("m", 0, "fake")
		r.set("m", "/vendor_interface", `"redfish"`)
		r.move("m", "adopt", "", "active")
		r.awaitOwner("m", "c3")

		stop(r.t, r.cs[2])
		agree(r.t, r.cs[:2]...)
		for _, target := range []string{"power on", "power off"} {
			r.want(202, "PUT", "nodes/m/states/power", `{"target":"`+target+`"}`)
			r.settles("m", "active", `"power_state":"`+target+`"`)
		}
		r.set("m", "/maintenance", "true")
		r.set("m", "/driver_info/redfish_auth_type", `"basic"`)
		r.set("m", "/maintenance", "false")
		r.want(400, "PATCH", "nodes/m", `[{"op":"add","path":"/lessee","value":"x"}]`, "vendor interface redfish")
		r.want(404, "PUT", "nodes/m/states/provision", `{"target":"deleted"}`, "vendor interface redfish", "last enabled on c3")
		r.want(200, "GET", "x/cluster", "", "power and maintenance work for 1 node, for lack of vendor interface redfish")

		r.begin(2, allDrivers)
		r.awaitOwner("m", "c3")
		stop(r.t, r.cs[2])
		agree(r.t, r.cs[:2]...)

		r.want(202, "PUT", "nodes/m/maintenance", `{}`)
		r.set("m", "/vendor_interface", `"no-vendor"`)
		r.want(202, "DELETE", "nodes/m/maintenance", "")
		r.move("m", "deleted", "", "available")
	})
}
