// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory/hostaddr"
)

const targetsPath = "/v1/x/prometheus/targets?"

func (c *cloud) targets(user, query string) (addresses []string) {
	var groups []struct{ Targets []string }
	require.NoError(c.t, json.Unmarshal([]byte(c.want(200, "GET", targetsPath+query, "", c.as(user)).text), &groups))
	require.NotNil(c.t, groups, "an empty answer is a list too")

	for _, group := range groups {
		addresses = append(addresses, group.Targets...)
	}
	return addresses
}

func (c *cloud) setBMC(uuid, address string) {
	c.rewrite(uuid, func(n *node.Node) {
		n.Interfaces, n.DriverInfo = map[string]string{"power": "ipmitool"}, map[string]any{"ipmi_address": address}
	})
}

func staticAddress(ip string) map[string]any {
	network := map[string]any{"type": "ipv4", "ip_address": ip, "netmask": "255.255.255.0"}
	return map[string]any{"networks": []any{network}}
}

// A2.
func TestTargetsFollowTheCallersRights(t *testing.T) {
	c := newCloud(t)
	assert.Empty(t, c.targets(sysAdmin, "port=9100"), "no node has an address")

	c.setBMC(sharedID, "198.51.100.1")
	c.setBMC(privateID, "198.51.100.2")
	c.rewrite(privateID, func(n *node.Node) { n.NetworkData = staticAddress("192.0.2.2") })
	c.rewrite(sharedID, func(n *node.Node) {
		n.NetworkData, n.Extra = staticAddress("192.0.2.1"), map[string]any{"rack": "r7"}
		n.InstanceName = "db-b"
		n.InstanceInfo = map[string]any{hostaddr.InstanceKey: staticAddress("192.0.2.9")}
	})

	assert.Equal(t, []string{"192.0.2.9:9100", "192.0.2.2:9100"}, c.targets(sysAdmin, "port=9100"))
	assert.Equal(t, []string{"198.51.100.2"}, c.targets(sysAdmin, "address=bmc&selector=private"))
	assert.Equal(t, []string{"198.51.100.1"}, c.targets("reader@blue", "address=bmc"))
	assert.Empty(t, c.targets("reader@green", "address=bmc"), "a lessee does not see the BMC")

	assert.JSONEq(t, `[{"targets":["192.0.2.9"],"labels":{
		"__meta_ferrite_uuid":"`+sharedID+`","__meta_ferrite_name":"shared","__meta_ferrite_extra_rack":"r7",
		"__meta_ferrite_instance_name":"db-b","__meta_ferrite_provision_state":"enroll","__meta_ferrite_maintenance":"false"}}]`,
		c.want(200, "GET", targetsPath+"fields=bmc,extra.rack", "", c.as("reader@green")).text)
	c.want(403, "GET", targetsPath+"fields=drift", "", c.as("reader@green"))
}

func TestTargetsAreHostsAndPorts(t *testing.T) {
	c := newCloud(t)
	for stored, want := range map[string][]string{
		"2001:db8::1": {"[2001:db8::1]", "[2001:db8::1]:623"},
		"https://me:pw@bmc.example:8443/v1?sig=pw": {"bmc.example:8443", "bmc.example:623"},
		"not a host": nil,
	} {
		c.setBMC(sharedID, stored)
		assert.Equal(t, want, append(c.targets(sysAdmin, "address=bmc"), c.targets(sysAdmin, "address=bmc&port=623")...))
	}

	for _, query := range []string{"address=ip", "port=0", "port=65536", "fields=extra.password", "selector=", "x=1"} {
		c.want(400, "GET", targetsPath+query, "", c.as(sysAdmin))
	}
}
