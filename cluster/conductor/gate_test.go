// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
)

// These tests send requests to a machine's own node, and look at what the simulated machine has suffered.

func TestThePlanRefusesACleaningInMaintenanceLikeTheRequest(t *testing.T) { // F1
	onGateRig(t, 1, nil, func(r *guardRig) {
		r.runsTenant(0)
		name, undisturbed := installable(r.t, r.c, r.bmcs, 0), r.watchTenant(0)
		r.want(202, "PUT", "nodes/"+name+"/maintenance", `{}`)

		steps := []any{map[string]any{"interface": "deploy", "step": "erase_devices"}}
		plan := newJobUser(r.t, r.c).plan(name, "provision", "clean", map[string]any{"clean_steps": steps})
		assert.Equal(r.t, "nodes 1, refused 1, in use 0, lost 0, running 0, destroys false", totals(plan))
		r.ask(400, name, "clean", stepsOf("clean", "deploy.erase_devices"), "maintenance")
		undisturbed()
	})
}

// failRebuild leaves a node in state "deploy failed" while the system on its machine i runs on.
func (r *guardRig) failRebuild(name string, i int) {
	r.t.Helper()
	r.bmcs.BMC(i).SetRefusePower(true)
	r.move(name, "rebuild", "", "deploy failed")
	time.Sleep(10 * time.Minute) // the clean-up tries to switch it off too
	r.bmcs.BMC(i).SetRefusePower(false)
}

func TestAMachineStaysInUseAfterAFailedRebuild(t *testing.T) { // H1, T1
	onGateRig(t, 1, func(c *Config) { c.MaxTeardowns = 5 }, func(r *guardRig) {
		name, u := r.adopted(0), newJobUser(r.t, r.c)
		undisturbed := r.watchTenant(0)
		r.failRebuild(name, 0)

		assert.Equal(r.t, "nodes 1, refused 0, in use 1, lost 1, running 1, destroys true", totals(u.plan(name, "provision", "undeploy", nil)))
		r.want(409, "POST", "x/bulk", `{"selector":"state=\"deploy failed\"","verb":"provision","target":"undeploy","expect_in_use":0}`, "found 1")
		r.set(name, "/protected", "true")
		r.ask(403, name, "undeploy", "", "protected")
		r.ask(403, name, "active", "", "protected")
		undisturbed()

		r.set(name, "/protected", "false")
		time.Sleep(time.Hour) // the rebuild no longer counts
		require.Zero(r.t, r.teardowns())
		r.move(name, "undeploy", "", "available")
		assert.Equal(r.t, 1, r.teardowns())
		assert.NotEmpty(r.t, r.farm.Look(0).Disk.Erased)
	})
}

// teardowns returns how many machines count against the limit.
func (r *guardRig) teardowns() int {
	r.t.Helper()
	limit, err := newJobUser(r.t, r.c).TeardownLimit(r.t.Context())
	require.NoError(r.t, err)
	return limit.Counted
}

func TestAMachineThatWasStartedInMaintenanceKeepsItsPower(t *testing.T) { // H2
	onGateRig(t, 1, nil, func(r *guardRig) {
		require.True(r.t, r.cfg.Policy.ForcePower)
		name := r.adopted(0)
		r.want(202, "PUT", "nodes/"+name+"/maintenance", `{}`)
		r.set(name, "/protected", "true")
		r.want(202, "PUT", "nodes/"+name+"/states/power", `{"target":"power off"}`)
		r.settles(name, "active", `"power_state":"power off"`)
		r.bmcs.BMC(0).SetPower(true)
		r.runs(0, agents.System)
		undisturbed := r.watchTenant(0)

		r.want(202, "DELETE", "nodes/"+name+"/maintenance", "")
		undisturbed()
		r.settles(name, "active", `"power_state":"power on"`)
	})
}

func TestAServiceThatDestroysDataIsATeardown(t *testing.T) { // H1, T1
	onGateRig(t, 2, func(c *Config) { c.MaxTeardowns = 1 }, func(r *guardRig) {
		first, second := r.adopted(0), r.adopted(1)
		writeImage := stepsOf("service", "deploy.write_image")
		buildArray := stepsOf("service", `raid.apply_configuration,"args":{"raid_config":{"logical_disks":[{"raid_level":"1","size_gb":"MAX","controller":"software"}]}}`)
		undisturbed := r.watchTenant(0)
		r.want(202, "PUT", "nodes/"+first+"/maintenance", `{}`)
		r.set(first, "/raid_interface", `"agent"`)
		r.want(202, "DELETE", "nodes/"+first+"/maintenance", "")
		r.set(first, "/protected", "true")
		r.ask(403, first, "service", writeImage, "protected")
		r.ask(403, first, "service", buildArray, "protected")
		undisturbed()
		assert.Zero(r.t, r.teardowns())

		r.set(first, "/protected", "false")
		r.move(first, "service", writeImage, "active")
		assert.NotEqual(r.t, "preinstalled", r.farm.Look(0).Disk.Image)
		assert.Equal(r.t, 1, r.teardowns())

		undisturbed = r.watchTenant(1)
		r.ask(503, second, "service", writeImage, "max_teardowns_per_hour")
		undisturbed()
	})
}
