// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"cmp"
	"context"
	"net/http"
	"net/netip"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/deploy/instance"
	"ferrite/internal/hostaddr"
	"ferrite/inventory"
	"ferrite/node"
)

// machine reads through the API what a conductor's plan takes from its records.
func (o Order) machine(ctx context.Context, api *client.Client, n *client.Node) (m instance.Machine, err error) {
	m.Node = &node.Node{
		UUID: n.UUID, Name: n.Name, ProvisionState: n.ProvisionState, Maintenance: n.Maintenance, Interfaces: map[string]string{"deploy": n.DeployInterface},
		Properties: n.Properties, InstanceInfo: n.InstanceInfo, NetworkData: n.NetworkData, RaidConfig: n.RaidConfig, TargetRaidConfig: n.TargetRaidConfig,
	}
	if n.InspectionFinishedAt != nil {
		m.InspectionFinishedAt = *n.InspectionFinishedAt
	}
	if o.Drive != nil {
		m.Node = m.WithDrive(o.Drive)
	}
	m.Image, m.Now, m.FromMemory = o.content, time.Now(), n.DeployInterface == "ramdisk"
	m.WritesDisks = !m.FromMemory && !cmdutil.LeavesDisks(n.DeployInterface)
	m.OwnSteps = n.DeployInterface == "custom-agent" || n.DeployInterface == "bootc"
	if m.Disks, err = o.disks(ctx, api, n); err != nil || o.Request.IP == "" {
		return m, err
	}
	ports, err := api.Ports(ctx, n.UUID)
	if err != nil {
		return m, err
	}
	for _, p := range ports {
		m.Ports = append(m.Ports, &inventory.Port{Address: p.Address, PXEEnabled: p.PXEEnabled != nil && *p.PXEEnabled})
	}
	holders, err := holders(ctx, api, n)
	m.Holder = func(ip netip.Addr) string { return holders[ip] }
	return m, err
}

// disks returns none for a node without an inventory. The right to read it, and a conductor that has inventories, are needed only to
// choose a disk.
func (o Order) disks(ctx context.Context, api *client.Client, n *client.Node) ([]any, error) {
	var found struct{ Inventory struct{ Disks []any } }
	err := api.Do(ctx, http.MethodGet, "/v1/nodes/"+n.UUID+"/inventory", nil, &found)
	status := client.Status(err)
	unavailable := status == http.StatusForbidden || status == http.StatusUnauthorized || status == http.StatusNotAcceptable
	if status == http.StatusNotFound || unavailable && o.Request.RootDisk == "" {
		return nil, nil
	}
	return found.Inventory.Disks, err
}

// holders names the other nodes of a node's owner by their addresses.
func holders(ctx context.Context, api *client.Client, n *client.Node) (map[netip.Addr]string, error) {
	all, err := api.ListNodes(ctx, client.Query{Fields: []string{"uuid", "name", "owner", "network_data", "instance_info"}, Filter: map[string]string{"include_children": "true"}})
	names := map[netip.Addr]string{}
	for _, other := range all {
		if other.UUID == n.UUID || other.Owner != n.Owner {
			continue
		}
		for _, a := range hostaddr.Held(other.NetworkData, other.InstanceInfo) {
			names[a.IP.Addr()] = cmp.Or(other.Name, other.UUID)
		}
	}
	return names, err
}
