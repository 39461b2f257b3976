// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// onGateRig runs a test on the fake clock, with machines that have agents and answer both IPMI and Redfish. change may be nil.
func onGateRig(t *testing.T, machines int, change func(*Config), test func(*guardRig)) {
	t.Helper()
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		r := &guardRig{flowRig: flowRig{t: t}, cfg: settings(t)}
		r.url, r.sum = image(t)
		cfg := &r.cfg
		cfg.Boot.Listen, cfg.Direct.Kernel, cfg.Direct.Ramdisk = "127.0.0.1:0", r.url, r.url
		cfg.Redfish.Pause, cfg.Redfish.PollInterval = 20*time.Millisecond, 0
		cfg.IPMI.MinCommandInterval = 10 * time.Millisecond
		if change != nil {
			change(cfg)
		}
		r.c = start(t, *cfg)
		r.bmcs = simtest.Fleet(t, func(c *sim.Config) { c.BMCs = machines })
		r.farm = runAgents(t, r.c, r.bmcs, nil)
		r.redfish = simtest.Redfish(t, r.bmcs, "hpe")
		test(r)
	})
}

// runsTenant starts a system on machine i without a command.
func (r *guardRig) runsTenant(i int) {
	r.farm.Preinstall(i)
	r.bmcs.BMC(i).SetBootDevice("disk", true)
	r.bmcs.BMC(i).SetPower(true)
	r.runs(i, agents.System)
}

// adopted makes machine i an active IPMI node with a running system.
func (r *guardRig) adopted(i int) string {
	r.t.Helper()
	r.runsTenant(i)
	name := installable(r.t, r.c, r.bmcs, i)
	r.set(name, "/instance_info", r.instance())
	r.move(name, "adopt", "", "active")
	return name
}

func (r *guardRig) instance() string {
	return fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, r.url, r.sum)
}

// markInUse gives a node the mark of a machine that was enrolled as in use.
func (r *guardRig) markInUse(name string) {
	r.t.Helper()
	r.want(200, "PATCH", "nodes/"+name, fmt.Sprintf(
		`[{"op":"add","path":"/retired","value":true},{"op":"add","path":"/retired_reason","value":%q}]`, node.InUsePrefix+"web"))
}

// ipmiNode makes a manageable node without a port for machine i.
func (r *guardRig) ipmiNode(name string, i int) {
	r.t.Helper()
	r.want(201, "POST", "nodes", simulatedNode(r.bmcs, i, name, `,"deploy_interface":"direct"`))
	r.move(name, "manage", "", "manageable")
}

// moveTo gives an IPMI node the BMC of machine i.
func (r *guardRig) moveTo(name string, i int) {
	r.t.Helper()
	r.set(name, "/driver_info/ipmi_address", strconv.Quote(r.bmcs.Addr(i).Addr().String()))
}

func (r *guardRig) setParent(child, parent string) {
	r.t.Helper()
	r.set(child, "/parent_node", strconv.Quote(r.record(parent).UUID))
}

// ask sends a provision request; more is further members of it, after a comma.
func (r *guardRig) ask(status int, name, target, more string, parts ...string) {
	r.t.Helper()
	r.want(status, "PUT", "nodes/"+name+"/states/provision", fmt.Sprintf(`{"target":%q%s}`, target, more), parts...)
}

// watchTenant returns a check that the system on machine i has run all the time since, and still has its disk. The check first lets
// the power sync and any accepted request do their work.
func (r *guardRig) watchTenant(i int) (undisturbed func()) {
	before := r.farm.Look(i)
	disk, _ := json.Marshal(before.Disk)
	return func() {
		r.t.Helper()
		time.Sleep(2 * r.cfg.SyncInterval)
		now := r.farm.Look(i)
		diskNow, _ := json.Marshal(now.Disk)
		assert.Equal(r.t, agents.System, now.State, "the state of machine %d", i)
		assert.Equal(r.t, before.Boots, now.Boots, "the boots of machine %d", i)
		assert.JSONEq(r.t, string(disk), string(diskNow), "the disk of machine %d", i)
	}
}
