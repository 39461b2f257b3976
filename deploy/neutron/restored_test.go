// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/sim/simcloud"
	"ferrite/node"
)

// afterRestore has a deployed machine, whose node comes from a backup.
func afterRestore(t *testing.T, test func(r *rig, vif string)) {
	inCloud(t, "neutron", func(r *rig) {
		vif := r.attach("tenant")
		r.run(node.Deploying, partTenant)
		r.node.InstanceUUID = "server"
		r.node.NoteRestore(time.Now())
		test(r, vif)
	})
}

func TestAPortThatWasAttachedSinceTheBackupStaysBound(t *testing.T) { // L6
	afterRestore(t, func(r *rig, vif string) {
		card := r.records.Ports[0]
		listed := card.InternalInfo
		card.InternalInfo = nil
		r.cloud.ChangePort(vif, func(p *simcloud.Port) { p.DeviceID = "a later server" })
		before := r.writes()
		for _, part := range []string{partFind, partRamdisk, partTenant, partRelease} {
			r.fails(node.Deploying, part, vif+" is bound to the machine")
		}
		require.Equal(r, before, r.writes())

		card.InternalInfo = listed
		step := node.StepSpec{Interface: "network", Step: partTenant}
		result, err := r.driver.RunStep(r.Context(), bmc.StepCall{Node: r.node, Step: step, Permit: r.permit, Records: r.records})
		require.NoError(r, err)
		require.Equal(r, map[string]any{node.RestoredAtKey: nil}, result.Learned.Internal, "only the first flow compares")
	})
}

func TestATeardownReleasesItsOwnServersLaterPort(t *testing.T) { // L6
	afterRestore(t, func(r *rig, vif string) {
		r.records.Ports[0].InternalInfo = nil
		r.cloud.ChangePort(vif, func(p *simcloud.Port) { p.DeviceID = "server" })
		r.run(node.Deleting, partRelease)
		r.in()
	})
}

func TestAVIFThatWasDetachedSinceTheBackupIsNotBoundAgain(t *testing.T) { // L6, H4
	afterRestore(t, func(r *rig, vif string) {
		r.run(node.Deploying, partRamdisk, partLeave, partTenant) // the VIF that a flow has unbound is no difference
		r.run(node.Deleting, partRelease)
		r.fails(node.Deploying, partTenant, vif+" has been detached")
		r.in()
	})
}
