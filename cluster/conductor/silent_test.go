// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// The deadline of every step passes at once here. A healthy agent survives that by answering the poll, however slow the test runs.
func TestHungAgentIsBootedAgain(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, func(c *Config) { c.Policy.CleanWait, c.Policy.BootRetry = time.Millisecond, time.Hour })
		require.NoError(t, r.farm.SetFault(0, agents.Hangs))
		name := installable(t, r.c, r.bmcs, 0)
		const erase = `{"interface":"deploy","step":"erase_devices"}`
		r.want(202, "PUT", "nodes/"+name+"/states/provision", `{"target":"clean","clean_steps":[`+erase+","+erase+","+erase+`]}`)
		testwait.Until(r.t, "the second boot", func() bool {
			r.c.fleet.Reconcile() // checks the deadlines, as the conductor does every 30 s
			return r.farm.Look(0).Boots > 1
		})
		r.settles(name, "manageable", `"last_error":null`)
		r.want(200, "GET", "nodes/"+name+"/history", "", "the agent is booted again")
		outcomes := map[string]int{}
		for _, c := range r.farm.Look(0).Commands {
			if c.Step != "" {
				outcomes[c.Status]++
			}
		}
		require.Equal(t, map[string]int{agents.Cut: 1, "SUCCEEDED": 3}, outcomes)
	})
}

// As in Ironic, an abort waits for the writing of the image, which must not be interrupted, and the timeout bounds that wait.
func TestAnAbortOfAHungDeploymentEndsAtItsTimeout(t *testing.T) {
	const i = 2 // its agent hangs in the first step
	onGateRig(t, i+1, nil, func(r *guardRig) {
		r.runsTenant(i)
		name, machine := r.redfishNode(r.redfish, i, `,"deploy_interface":"direct"`), r.bmcs.BMC(i)
		r.set(name, "/instance_info", r.instance())
		r.move(name, "adopt", "", "active")
		require.NoError(r.t, r.farm.SetFault(i, agents.Hangs))
		r.ask(202, name, "rebuild", "")
		r.runs(i, agents.Lost)
		r.within(10*time.Minute, "the wait for the step", func() bool { return r.record(name).Intent == nil })
		machine.SetDead(true)
		r.ask(202, name, "abort", "")

		time.Sleep(5 * time.Minute)
		machine.SetDead(false)
		time.Sleep(5 * time.Minute)
		require.Equal(r.t, node.WaitCallBack, r.record(name).ProvisionState)
		r.want(200, "GET", "nodes/"+name+"/history", "", "ends after step deploy.write_image, which must not be interrupted")

		time.Sleep(21 * time.Minute)
		r.settles(name, "deploy failed", "did not end in time, and may still be running")
		require.True(r.t, machine.Power())
	})
}
