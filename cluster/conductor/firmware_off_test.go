// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim/agents"
	simredfish "ferrite/internal/sim/redfish"
)

// redfishTenant makes machine i an active Redfish node whose BMC has a fault.
func (r *guardRig) redfishTenant(i int, fault simredfish.Fault) string {
	r.t.Helper()
	r.runsTenant(i)
	name := r.redfishNode(r.redfish, i, `,"deploy_interface":"fake"`)
	r.move(name, "adopt", "", "active")
	require.NoError(r.t, r.redfish.BMC(i).SetFault(fault))
	return name
}

func firmwareJob(selector, component string, more map[string]any) client.JobRequest {
	q := biosUpdate(selector, false, client.JobOptions{ConfirmActive: true})
	q.Args["component"], q.Args["url"] = component, "nfs://h/"+component+"-3.0.bin"
	for key, value := range more {
		q.Args[key] = value
	}
	return q
}

// withRealPauses lets the driver wait as long as it does for real BMCs.
func withRealPauses(c *Config) {
	c.Policy.AutomatedClean, c.Redfish.Pause, c.Redfish.PollInterval = false, 3*time.Second, 30*time.Second
}

var shutDownFirst = map[string]any{"shut_down_first": true}

func TestATenantRunsAgainAfterAWriteWhileOff(t *testing.T) { // S17
	onGateRig(t, 4, withRealPauses, func(r *guardRig) {
		u := newJobUser(r.t, r.c)
		var jobs []*client.Job
		for i, fault := range []simredfish.Fault{simredfish.WritesWhileOff, simredfish.WritesLate, simredfish.WritesShowingOn, simredfish.NeedsOff} {
			job, err := u.CreateJob(r.t.Context(), firmwareJob(r.redfishTenant(i, fault), "bios", map[string]any{"shut_down_first": fault == simredfish.NeedsOff}))
			require.NoError(r.t, err)
			jobs = append(jobs, job)
		}
		time.Sleep(20 * time.Minute)
		for i, job := range jobs {
			assert.Contains(r.t, u.results(job, nil), ":succeeded")
			assert.Equal(r.t, agents.System, r.farm.Look(i).State, "machine %d", i)
			assert.NotContains(r.t, fmt.Sprint(r.redfish.BMC(i).Stats().Log), "ForceOff")
			r.intact(i)
		}
		assert.Len(r.t, strings.Fields(u.selected("firmware.bios=3.0 state=active power=on")), len(jobs))
	})
}

func TestAnUpdateWhileOffBringsItsAgentBack(t *testing.T) { // H4
	onGateRig(t, 1, withRealPauses, func(r *guardRig) {
		name := r.redfishNode(r.redfish, 0, `,"deploy_interface":"direct","boot_interface":"ipxe"`)
		r.farm.Preinstall(0)
		require.NoError(r.t, r.redfish.BMC(0).SetFault(simredfish.NeedsOff))
		u := newJobUser(r.t, r.c)
		job, err := u.CreateJob(r.t.Context(), firmwareJob(name, "bios", shutDownFirst))
		for range 900 {
			time.Sleep(time.Second)
			require.NotEqual(r.t, agents.System, r.farm.Look(0).State, "the system on the disk runs in the middle of a cleaning")
		}
		assert.Equal(r.t, name+":succeeded", u.results(job, err))
	})
}

func TestALoginIsCorrectedWhileAnUpdateWaits(t *testing.T) {
	onGateRig(t, 1, withRealPauses, func(r *guardRig) {
		name, u := r.redfishTenant(0, simredfish.LosesPassword), newJobUser(r.t, r.c)
		job, err := u.CreateJob(r.t.Context(), firmwareJob(name, "bmc", nil))
		time.Sleep(3 * time.Minute)
		r.want(200, "GET", "nodes/"+name, "", `"service wait"`, "--bmc-password-file")
		r.want(200, "GET", "x/nodes/"+name+"/obstacles", "", "The step waits: the BMC refuses the login.")
		r.want(409, "PATCH", "nodes/"+name, `[{"op":"replace","path":"/driver_info/redfish_address","value":"https://127.0.0.1:1"}]`)
		r.set(name, "/driver_info/redfish_password", `"`+simredfish.FactoryPassword+`"`)
		time.Sleep(5 * time.Minute)
		assert.Equal(r.t, name+":succeeded", u.results(job, err))
		r.settles(name, "active", `"last_error":null`)
	})
}

func TestOneImageIsRefusedForAdaptersOfTwoMakes(t *testing.T) { // J8
	onGateRig(t, 2, withoutCleaning, func(r *guardRig) {
		plain, mixed := r.redfishTenant(0, ""), r.redfishTenant(1, simredfish.TwoMakes)
		u, ctx := newJobUser(r.t, r.c), r.t.Context()
		require.NoError(r.t, u.RefreshHardware(ctx, mixed))
		apply := func(targets, device string) error {
			nic := client.BaselineComponent{Component: "nic:*", Device: device, Version: "99.1", URL: r.url, Checksum: r.sum}
			require.NoError(r.t, u.AddBaseline(ctx, client.Baseline{Name: "a", Selector: "*", Firmware: []client.BaselineComponent{nic}}, true))
			_, err := u.CreateJob(ctx, client.JobRequest{
				Selector: targets, Verb: "baseline", Target: "a", Args: map[string]any{"allow_mixed_models": true}, JobOptions: client.JobOptions{ConfirmActive: true},
			})
			return err
		}
		require.ErrorContains(r.t, apply(mixed, ""), "nic:* means Example 25G Adapter and Other 1G Adapter")
		require.ErrorContains(r.t, apply(plain, ""), "network adapters that differ", "the baseline's other nodes show what the image may be for")
		assert.NoError(r.t, apply(mixed, "25G Adapter"))
	})
}
