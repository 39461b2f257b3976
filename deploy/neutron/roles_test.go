// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"testing"

	"ferrite/internal/sim/simcloud"
	"ferrite/node"
)

func (r *rig) withRoles(policies simcloud.Policies, roles ...string) {
	r.cloud.SetPolicies(policies)
	r.cloud.AddUser(simcloud.User{Name: simcloud.ServiceUser, Project: simcloud.ServiceProject, Roles: roles})
	r.connect(true)
}

func TestEachReleaseWorksWithTheRoleThatItAsksFor(t *testing.T) {
	for policies, role := range map[simcloud.Policies]string{simcloud.Zed: "admin", simcloud.Current: "service"} {
		inCloud(t, "neutron", func(r *rig) {
			r.withRoles(policies, role)
			vif := r.attach("tenant")
			r.run(node.Deploying, partRamdisk, partLeave, partTenant)
			r.in("tenant")
			r.cloud.DeletePort(vif)
			r.run(node.Deleting, partRelease)
		})
	}
}

func TestARefusalNamesTheMissingRole(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		r.withRoles(simcloud.Current, "admin")
		r.fails(node.Cleaning, partRamdisk, "give user ironic of [neutron] the role service in project service")
	})
}

func TestAVIFThatZedHidesFromTheRoleServiceDoesNotCountAsUnbound(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		r.attach("tenant")
		r.run(node.Deploying, partTenant)
		r.addNetwork(simcloud.Network{Name: "shared", Shared: true})
		r.addNetwork(simcloud.Network{Name: "own", Project: simcloud.ServiceProject})
		r.cloud.AddPort(simcloud.Port{NetworkID: r.networks["own"], Project: simcloud.ServiceProject})
		r.withRoles(simcloud.Zed, "service")
		r.fails(node.Deleting, partRelease, "has the roles service: wanted admin and service")
	})
}
