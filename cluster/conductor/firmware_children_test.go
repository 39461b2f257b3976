// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim/agents"
)

// parentOfTenant makes machine 0 a manageable Redfish node, whose child runs a tenant on machine 1.
func (r *guardRig) parentOfTenant() (parent, child string) {
	r.t.Helper()
	r.bmcs.BMC(0).SetPower(true)
	parent, child = r.redfishNode(r.redfish, 0, `,"deploy_interface":"direct","boot_interface":"ipxe"`), r.adopted(1)
	r.setParent(child, parent)
	return parent, child
}

func biosUpdate(selector string, withoutAgent bool, o client.JobOptions) client.JobRequest {
	args := map[string]any{"component": "bios", "url": "nfs://h/bios-3.0.bin", "disable_ramdisk": withoutAgent}
	return client.JobRequest{Selector: selector, Verb: "firmware", Args: args, JobOptions: o}
}

func withoutCleaning(c *Config) { c.Policy.AutomatedClean = false }

func TestAParentsUpdateNeedsAConfirmationForChildrenInUse(t *testing.T) { // J6
	onGateRig(t, 3, withoutCleaning, func(r *guardRig) {
		parent, child := r.parentOfTenant()
		u, ctx, undisturbed := newJobUser(r.t, r.c), r.t.Context(), r.watchTenant(1)
		for _, withoutAgent := range []bool{false, true} {
			_, err := u.CreateJob(ctx, biosUpdate(parent, withoutAgent, client.JobOptions{}))
			require.ErrorContains(r.t, err, parent+": child nodes in use would lose power")
		}
		assert.Equal(r.t, parent+":failed:409", u.results(u.CreateJob(ctx, biosUpdate(parent, true, client.JobOptions{DryRun: true}))))

		bios := client.BaselineComponent{Component: "bios", Version: "3.0", URL: r.url, Checksum: r.sum}
		require.NoError(r.t, u.AddBaseline(ctx, client.Baseline{Name: "a", Selector: parent, Firmware: []client.BaselineComponent{bios}}, true))
		_, err := u.CreateJob(ctx, client.JobRequest{Selector: parent, Verb: "baseline", Target: "a"})
		require.ErrorContains(r.t, err, "child nodes in use")
		drift, err := u.Drift(ctx, "a", "*")
		require.NoError(r.t, err)
		assert.Equal(r.t, parent, drift.Baselines[0].Active.Nodes)
		undisturbed()

		// The confirmation does not cover a child that gets another instance before the parent's turn.
		first := r.redfishNode(r.redfish, 2, `,"deploy_interface":"fake"`)
		job, err := u.CreateJob(ctx, biosUpdate(first+","+parent, true, client.JobOptions{ConfirmActive: true, WaveSize: 1, Interval: 600}))
		require.NoError(r.t, err)
		r.move(child, "rebuild", "", "active")
		r.runs(1, agents.System)
		undisturbed = r.watchTenant(1)
		time.Sleep(20 * time.Minute)
		assert.Equal(r.t, first+":succeeded "+parent+":failed:409", u.results(job, nil))
		undisturbed()
	})
}
