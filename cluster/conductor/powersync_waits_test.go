// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

func withForcedPower(c *Config) {
	withRealPauses(c)
	c.SyncInterval = 45 * time.Second
	c.PowerOnEvery = time.Second
	c.Policy.ForcePower = true
}

func TestThePowerSyncWaitsForAnotherToolsWrite(t *testing.T) { // P12
	onGateRig(t, 2, withForcedPower, func(r *guardRig) {
		var names []string
		for i := range 2 {
			names = append(names, r.redfishNode(r.redfish, i, `,"deploy_interface":"fake"`))
			require.NoError(r.t, r.redfish.BMC(i).SetFault(simredfish.StuckTask))
			r.bmcs.BMC(i).SetPower(true)
		}
		plan := `{"selector":"` + names[0] + `","verb":"power","target":"power off"`
		require.Contains(r.t, r.want(200, "POST", "x/plan", plan+`,"dry_run":true}`), "shows a running firmware write")

		time.Sleep(5 * time.Minute)
		for i, name := range names {
			require.True(r.t, r.bmcs.BMC(i).Power())
			require.Contains(r.t, r.record(name).LastError, "shows a firmware write")
			require.False(r.t, r.record(name).Maintenance)
		}
		require.Contains(r.t, r.record(names[0]).LastError, "--allow broken-update")
		require.Contains(r.t, r.want(200, "POST", "x/plan", plan+"}"), "firmware_of_other_tool")
		allowed := r.want(200, "POST", "x/plan", plan+`,"args":{"allow_broken_update":true}}`)
		require.Contains(r.t, allowed, "may be writing firmware")
		require.NotContains(r.t, allowed, "firmware_of_other_tool")

		for _, target := range []string{"power off", "rebooting", "soft power off", "soft rebooting"} {
			r.want(409, "PUT", "nodes/"+names[0]+"/states/power", `{"target":"`+target+`"}`, "--allow broken-update")
		}
		r.want(202, "PUT", "nodes/"+names[0]+"/states/power", `{"target":"power off","allow_broken_update":true}`)
		require.NoError(r.t, r.redfish.BMC(1).SetFault(""))
		time.Sleep(2 * time.Minute)
		for i, name := range names {
			require.False(r.t, r.bmcs.BMC(i).Power())
			require.Empty(r.t, r.record(name).LastError)
		}
	})
}

func TestARequestCutsAnotherToolsWriteOnlyIfItSaysSo(t *testing.T) { // P12
	onGateRig(t, 3, withForcedPower, func(r *guardRig) {
		parent := r.runningRedfish(0)
		child, tenant := r.redfishTenant(1, simredfish.StuckTask), r.redfishTenant(2, simredfish.StuckTask)
		r.setParent(child, parent)
		r.bmcs.BMC(1).SetPower(false)
		r.bmcs.BMC(2).SetPower(false)
		time.Sleep(5 * time.Minute)

		r.want(409, "PUT", "nodes/"+tenant+"/states/power", `{"target":"rebooting"}`, "another tool")
		r.want(202, "PUT", "nodes/"+tenant+"/maintenance", "{}")
		r.want(409, "PUT", "nodes/"+tenant+"/states/power", `{"target":"rebooting"}`, "--allow broken-update")
		r.want(202, "PUT", "nodes/"+tenant+"/states/power", `{"target":"rebooting","allow_broken_update":true}`)

		u := newJobUser(r.t, r.c)
		job := client.JobRequest{Selector: parent, Verb: "power", Target: "power off"}
		require.Equal(r.t, parent+":failed:409", u.results(u.CreateJob(r.t.Context(), job)))
		require.True(r.t, r.bmcs.BMC(0).Power())

		job.Args = map[string]any{"allow_broken_update": true}
		require.Equal(r.t, parent+":succeeded", u.results(u.CreateJob(r.t.Context(), job)))
		time.Sleep(time.Minute)
		require.False(r.t, r.bmcs.BMC(0).Power())
	})
}

func TestARequestCutsNoRunningSystemThatShowsAnUpdate(t *testing.T) { // P12
	onGateRig(t, 1, withForcedPower, func(r *guardRig) {
		name := r.redfishTenant(0, simredfish.SystemUpdating) // it stays on, so the power sync has no reason to look
		for _, target := range []node.PowerState{node.PowerOff, node.Rebooting, node.SoftPowerOff} {
			require.Contains(r.t, r.askPower(name, target, time.Minute).LastError, "--allow broken-update", target)
			require.True(r.t, r.bmcs.BMC(0).Power(), target)
		}

		r.want(202, "PUT", "nodes/"+name+"/states/power", `{"target":"power off","allow_broken_update":true}`)
		time.Sleep(time.Minute)
		require.False(r.t, r.bmcs.BMC(0).Power())
	})
}

func TestThePowerSyncStartsNoParentOfAChildThatAPersonHolds(t *testing.T) { // P9
	onGateRig(t, 2, withForcedPower, func(r *guardRig) {
		parent, child := r.runningRedfish(0), r.runningRedfish(1)
		r.setParent(child, parent)
		r.want(202, "PUT", "nodes/"+child+"/maintenance", `{"reason":"hands inside"}`)

		r.bmcs.BMC(0).SetPower(false)
		time.Sleep(5 * time.Minute)
		require.False(r.t, r.bmcs.BMC(0).Power())
		require.Equal(r.t, node.PowerOff, r.record(parent).PowerState)
		require.Equal(r.t, node.PowerOn, r.askPower(parent, node.PowerOn, time.Minute).PowerState)
	})
}

func TestThePowerSyncStartsNoMachineDuringAWrite(t *testing.T) { // P12
	faults := []simredfish.Fault{simredfish.StuckTask, simredfish.AMIFlashing, simredfish.ForbiddenTask}
	onGateRig(t, len(faults), withForcedPower, func(r *guardRig) {
		var names []string
		for i, fault := range faults {
			names = append(names, r.redfishTenant(i, fault))
			r.bmcs.BMC(i).SetPower(false)
		}

		time.Sleep(15 * time.Minute)
		for i, name := range names {
			require.False(r.t, r.bmcs.BMC(i).Power(), faults[i])
			require.Contains(r.t, r.record(name).LastError, "An automatic power-on waits")
			require.NoError(r.t, r.redfish.BMC(i).SetFault(""))
		}

		time.Sleep(2 * time.Minute)
		for i, name := range names {
			require.True(r.t, r.bmcs.BMC(i).Power(), faults[i])
			require.Empty(r.t, r.record(name).LastError)
		}
	})
}

func TestAStaleTaskHoldsThePowerSyncUpOnce(t *testing.T) { // P12
	onGateRig(t, 1, withForcedPower, func(r *guardRig) {
		name := r.redfishNode(r.redfish, 0, `,"deploy_interface":"fake"`)
		machine := r.bmcs.BMC(0)
		require.NoError(r.t, r.redfish.BMC(0).SetFault(simredfish.StuckTask))
		machine.SetPower(true)

		time.Sleep(119 * time.Minute)
		require.True(r.t, machine.Power())
		require.Contains(r.t, r.record(name).LastError, "waits until")

		time.Sleep(4 * time.Minute)
		require.Contains(r.t, r.want(200, "GET", "nodes/"+name+"/history", ""), "after a wait of 120 minutes")
		require.False(r.t, machine.Power())

		machine.SetPower(true)
		time.Sleep(2 * time.Minute)
		require.False(r.t, machine.Power())
	})
}

func TestBusyBMCsStartTheirMachinesInTurn(t *testing.T) { // P10
	const machines = 12
	onGateRig(t, machines, withForcedPower, func(r *guardRig) {
		for i := range machines {
			r.adopted(i)
		}
		for i := range machines {
			r.bmcs.BMC(i).SetReactions(sim.IsBusy)
			r.bmcs.BMC(i).SetPower(false)
		}
		time.Sleep(45 * time.Second)
		for i := 1; i < machines; i++ { // the first one stays busy
			r.bmcs.BMC(i).SetReactions()
		}

		running := 0
		for range 60 {
			time.Sleep(800 * time.Millisecond)
			before := running
			running = 0
			for i := range machines {
				if r.bmcs.BMC(i).Power() {
					running++
				}
			}
			require.LessOrEqual(r.t, running-before, 1)
		}
		require.Equal(r.t, machines-1, running)
	})
}
