// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/sim/simcloud"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hostaddr"
)

func TestNetworkDataDescribesBondsRoutesAndBothIPVersions(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		r.addNetwork(simcloud.Network{Name: "dual", MTU: 9000, Subnets: []simcloud.Subnet{
			{CIDR: "192.0.2.0/25", DNS: []string{"192.0.2.53"}, Routes: []simcloud.Route{{Destination: "10.0.0.0/8", NextHop: "192.0.2.2"}}},
			{CIDR: "2001:db8::/64", NoGateway: true},
		}})
		vif := r.cloud.AddPort(simcloud.Port{
			NetworkID: r.networks["dual"], MAC: "fa:16:3e:00:00:01", FixedIPs: []simcloud.FixedIP{{Address: "192.0.2.7"}, {Address: "192.0.2.8"}, {Address: "2001:db8::7"}},
		}).ID
		r.records.Ports[0].PortgroupUUID, r.addCard().PortgroupUUID = "group", "group"
		r.records.Groups = []*inventory.Portgroup{{
			UUID: "group", Mode: "802.3ad", Properties: map[string]any{"miimon": 100}, InternalInfo: map[string]any{"tenant_vif_port_id": vif},
		}}
		doc, err := r.driver.InstanceNetwork(r.Context(), r.records)
		require.NoError(r, err)
		text, err := json.Marshal(doc)
		require.NoError(r, err)
		require.JSONEq(r, fmt.Sprintf(`{
			"links": [
				{"id": "iface0", "type": "phy", "mtu": 9000, "ethernet_mac_address": "52:54:00:00:00:a0"},
				{"id": "iface1", "type": "phy", "mtu": 9000, "ethernet_mac_address": "52:54:00:00:00:a1"},
				{"id": "iface2", "type": "bond", "mtu": 9000, "ethernet_mac_address": "fa:16:3e:00:00:01", "vif_id": %[1]q,
					"bond_links": ["iface0", "iface1"], "bond_mode": "802.3ad", "bond_miimon": 100}],
			"networks": [
				{"id": "network0", "network_id": %[2]q, "link": "iface2", "type": "ipv4", "ip_address": "192.0.2.7", "netmask": "255.255.255.128",
					"dns_nameservers": ["192.0.2.53"], "routes": [
					{"network": "10.0.0.0", "netmask": "255.0.0.0", "gateway": "192.0.2.2"}, {"network": "0.0.0.0", "netmask": "0.0.0.0", "gateway": "192.0.2.1"}]},
				{"id": "network1", "network_id": %[2]q, "link": "iface2", "type": "ipv4", "ip_address": "192.0.2.8", "netmask": "255.255.255.128", "routes": []},
				{"id": "network2", "network_id": %[2]q, "link": "iface2", "type": "ipv6", "ip_address": "2001:db8::7", "netmask": "ffff:ffff:ffff:ffff::", "routes": []}],
			"services": [{"type": "dns", "address": "192.0.2.53"}]}`, vif, r.networks["dual"]), string(text))

		r.cloud.ChangePort(vif, func(p *simcloud.Port) { p.FixedIPs = nil })
		doc, err = r.driver.InstanceNetwork(r.Context(), r.records)
		require.NoError(r, err)
		require.Nil(r, doc)
	})
}

// onCD runs a part of a deployment from a CD, and returns the addresses that the CD has afterwards.
func (r *rig) onCD(part string) (addresses []string) {
	r.node.ProvisionState, r.node.Intent.Media = node.Deploying, true
	result, err := r.driver.RunStep(r.Context(), bmc.StepCall{Node: r.node, Step: node.StepSpec{Interface: "network", Step: part}, Permit: r.permit, Records: r.records})
	require.NoError(r, err)
	if result.Learned != nil {
		r.node.DriverInternalInfo = result.Learned.Internal
	}
	for _, a := range hostaddr.Addresses(r.node.CDNetwork()) {
		addresses = append(addresses, a.MAC+" "+a.IP.Addr().String())
	}
	return addresses
}

func TestAnAgentsCDGetsTheAddressOfThePortThatItRunsIn(t *testing.T) {
	for iface, network := range map[string]string{"neutron": "provisioning", "flat": "tenant"} {
		inCloud(t, iface, func(r *rig) {
			r.attach("tenant")
			got := r.onCD(partRamdisk)
			r.in(network)
			p := r.boundPorts()[0]
			require.Equal(r, []string{p.MAC + " " + p.FixedIPs[0].Address}, got)
			require.Empty(r, r.onCD(partLeave))

			require.NotEmpty(r, r.onCD(partRamdisk))
			r.node.Intent.ID = "a later flow"
			require.Nil(r, r.node.CDNetwork())

			r.node.NetworkData = map[string]any{"links": []any{}}
			require.Empty(r, r.onCD(partRamdisk))
		})
	}
}
