// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/sim/simcloud"
)

func TestRolesFollowTheRelease(t *testing.T) {
	cloud := simcloud.New()
	defer cloud.Close()
	cloud.AddUser(simcloud.User{Name: "service", Project: simcloud.ServiceProject, Roles: []string{"service"}})
	cloud.AddUser(simcloud.User{Name: "system", Roles: []string{"admin", "service"}})
	admin, service, system := as(t, cloud, "admin"), as(t, cloud, "service"), as(t, cloud, "system")
	network := cloud.AddNetwork(simcloud.Network{Physnet: "physnet1"}).ID
	port := ports + "/" + cloud.AddPort(simcloud.Port{NetworkID: network}).ID
	data := "/image/v2/images/" + cloud.AddImage(simcloud.Image{Data: []byte("disk")}).ID + "/file"
	const unbind = `{"port":{"binding:host_id":"","binding:profile":{}}}`

	admin.want(403, "binding:profile", "PUT", port, unbind)
	service.want(200, "binding:vif_type", "PUT", port, unbind)
	assert.NotContains(t, service.want(200, "", "GET", "/network/v2.0/networks/"+network, ""), "physnet1")
	service.want(403, "", "GET", data, "")
	system.want(403, "", "GET", data, "")
	system.want(403, "", "PUT", port, unbind)

	cloud.SetPolicies(simcloud.Zed)
	admin.want(200, "binding:vif_type", "PUT", port, unbind)
	service.want(404, "PortNotFound", "PUT", port, unbind)
	service.want(200, "disk", "GET", data, "")
	system.want(200, "", "PUT", port, unbind)
}
