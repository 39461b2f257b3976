// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/sim/simcloud"
)

const (
	cable      = `"binding:vnic_type":"baremetal","binding:host_id":"n","binding:profile":{"local_link_information":[{"switch_id":"s","port_id":"1"}]}`
	bindPort   = `{"port":{` + cable + `}}`
	unbindPort = `{"port":{"binding:host_id":"","binding:profile":{}}}`
)

func TestASlowPlugLandsAfterTheUnplugThatFollowsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cloud := simcloud.New()
		admin, sw, network := as(t, cloud, simcloud.ServiceUser), cloud.Switch(), cloud.AddNetwork(simcloud.Network{}).ID
		path := ports + "/" + cloud.AddPort(simcloud.Port{NetworkID: network}).ID
		sw.Inject(simcloud.SwitchFault{Action: simcloud.Plug, Delay: 10 * time.Minute})
		admin.want(0, "", "PUT", path, bindPort)
		admin.want(200, `"binding:host_id":"n"`, "GET", path, "")
		assert.Empty(t, sw.Networks())

		admin.want(200, "unbound", "PUT", path, unbindPort)
		time.Sleep(10 * time.Minute)
		admin.want(200, `"status":"DOWN"`, "GET", path, "")
		assert.Equal(t, network, sw.Network("s/1"))
		assert.Len(t, sw.Overtaken(), 1)
		if ops := sw.History("s/1"); assert.Len(t, ops, 2) {
			assert.Equal(t, 10*time.Minute, ops[0].Ended.Sub(ops[0].Began))
			assert.Equal(t, simcloud.Unplug, ops[1].Action)
		}
	})
}

func TestNeutronReportsAFailedPlugAndHidesAFailedUnplug(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cloud := simcloud.New()
		admin, sw, network := as(t, cloud, simcloud.ServiceUser), cloud.Switch(), cloud.AddNetwork(simcloud.Network{}).ID
		sw.Inject(simcloud.SwitchFault{Action: simcloud.Plug, Fail: true, Times: 2})
		admin.want(500, "MechanismDriverError", "POST", ports, `{"port":{"network_id":"`+network+`",`+cable+`}}`)
		assert.Empty(t, cloud.Ports())

		path := ports + "/" + cloud.AddPort(simcloud.Port{NetworkID: network}).ID
		admin.want(500, "MechanismDriverError", "PUT", path, bindPort)
		time.Sleep(time.Second)
		assert.Empty(t, sw.Networks())
		admin.want(200, `"status":"DOWN"`, "PUT", path, `{"port":{"name":"any write plugs it again"}}`)
		assert.Equal(t, network, sw.Network("s/1"))

		sw.Inject(simcloud.SwitchFault{Action: simcloud.Unplug, Fail: true})
		admin.want(204, "", "DELETE", path, "")
		assert.Equal(t, network, sw.Network("s/1"))
		assert.Empty(t, sw.Overtaken())
	})
}
