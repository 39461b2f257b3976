// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
)

// lifeWithoutDisk is the life of a ramdisk instance at a site whose conductors share no boot address (S25).
func (s *server) lifeWithoutDisk() []step {
	return []step{
		{"give each conductor its own boot_url", s.separateBootURLs},
		{"deploy", s.deployIntoMemory},
		{"kill the conductor and boot again", s.bootWithoutConductor},
		{"return to the conductor and boot again", s.bootAfterRebalancing},
		{"undeploy", func(t *testing.T) {
			s.provision(t, "deleted", "available")
			s.awaitPlugs(t)
		}},
	}
}

func (c *conductor) host() string {
	return strings.TrimSuffix(strings.TrimPrefix(c.api, "https://"), ":22020")
}

func (c *conductor) bootURL() string { return "http://" + c.host() + ":22021" }

func (c *cloud) separateBootURLs(t *testing.T) {
	for _, x := range c.conductors {
		x.kill()
		x.args[slices.Index(x.args, "--boot-url")+1] = x.bootURL()
		x.start(t)
		x.awaitReady(t)
	}
}

func (s *server) deployIntoMemory(t *testing.T) {
	s.enroll(t, object{"deploy_interface": "ramdisk", "automated_clean": false})
	s.provision(t, "provide", "available")

	node := bareMetal + "/nodes/" + s.node
	vif := s.demo.create(t, neutron, "port", object{"network_id": s.networks[s.network]})
	s.system.call(t, "POST", node+"/vifs", object{"id": vif}, nil)
	system := object{"kernel": s.kernel.ID, "ramdisk": s.ramdisk.ID}
	s.system.call(t, "PATCH", node, []object{{"op": "add", "path": "/instance_info", "value": system}}, nil)

	s.provision(t, "active", "active")
	s.awaitRunning(t, agents.System)
	s.firstConductor = s.conductorOf(t, s.machine)
	s.awaitOptionsOf(t, s.firstConductor)
}

func (s *server) bootWithoutConductor(t *testing.T) {
	victim := s.firstConductor
	victim.kill()
	defer func() { victim.start(t); victim.awaitReady(t) }()
	killed := time.Now()

	living := slices.DeleteFunc(slices.Clone(s.conductors), func(x *conductor) bool { return x == victim })
	s.awaitOptionsOf(t, living...)
	t.Logf("the port names a living conductor %s after the kill of %s", time.Since(killed).Round(time.Second), victim.name)
	s.restartsByItself(t)
}

func (s *server) bootAfterRebalancing(t *testing.T) {
	s.awaitOptionsOf(t, s.firstConductor)
	s.restartsByItself(t)
}

// awaitOptionsOf waits until the machine's port names one of these conductors, for its script and for TFTP.
func (s *server) awaitOptionsOf(t *testing.T, conductors ...*conductor) {
	t.Helper()
	await(t, func() error {
		var all struct{ Ports []port }
		s.admin.call(t, "GET", neutron+"/ports?binding:host_id="+s.node, nil, &all)
		require.Len(t, all.Ports, 1)

		options := all.Ports[0].Options
		named := slices.ContainsFunc(conductors, func(x *conductor) bool {
			return slices.Contains(options, option{"tag:ipxe,67", x.bootURL() + "/boot/ipxe"}) && slices.Contains(options, option{"66", x.host()})
		})
		return unless(named, "the port has the options %v", options)
	})
	s.awaitPlugs(t, s.network+"/0")
}

// restartsByItself boots the machine without a request. Its disk is empty, so only the port's options can lead it to a system.
func (s *server) restartsByItself(t *testing.T) {
	t.Helper()
	require.Nil(t, s.ledger().Disk)
	s.bmc().SetPower(false)
	s.awaitRunning(t, agents.Off)
	s.bmc().SetPower(true)
	s.awaitRunning(t, agents.System)
}
