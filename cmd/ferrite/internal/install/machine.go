// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"cmp"
	"context"
	"net/http"
	"net/netip"
	"slices"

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
	if o.Drive != nil {
		m.Node = m.WithDrive(o.Drive)
	}
	m.Image, m.FromMemory = o.content, n.DeployInterface == "ramdisk"
	m.WritesDisks = !m.FromMemory && !cmdutil.LeavesDisks(n.DeployInterface)
	m.OwnSteps = n.DeployInterface == "custom-agent" || n.DeployInterface == "bootc"
	found, err := readInventory(ctx, api, n.UUID, o.Request.RootDisk != "")
	if len(found.Disks) > 0 && !o.Rebuild && o.Request.RootDisk == "" {
		m.Root = plannedRoot(ctx, api, n.UUID)
	}
	if m.Disks, m.NICs = found.Disks, found.Interfaces; err != nil || !o.Request.SetsNetwork() {
		return m, err
	}
	if err := readPorts(ctx, api, n.UUID, &m); err != nil || o.Request.IP == "" {
		return m, err
	}
	holders, err := holders(ctx, api, n)
	m.Holder = func(ip netip.Addr) string { return holders[ip] }
	return m, err
}

// plannedRoot asks the conductor where an image will go, because it knows the disks better than the inventory does.
// nil = it does not say.
func plannedRoot(ctx context.Context, api *client.Client, id string) func(*node.Node) (map[string]any, bool) {
	plan, err := api.Plan(ctx, client.JobRequest{Verb: "provision", Target: "active", Selector: id})
	if err != nil || len(plan.Groups) != 1 || len(plan.Groups[0].Disks) == 0 {
		return nil
	}

	var root map[string]any
	for _, d := range plan.Groups[0].Disks {
		if d.Fate == client.DiskWritten {
			root = map[string]any{"name": d.Name, "size": float64(d.SizeBytes), "model": d.Model, "serial": d.Serial, "tran": d.Transport}
		}
	}
	return func(*node.Node) (map[string]any, bool) { return root, false }
}

// inspected is what a plan reads of an inventory.
type inspected struct{ Disks, Interfaces []any }

// readInventory returns nothing for a node without an inventory. The right to read it, and a conductor that has inventories, are asked
// for only if it is needed.
func readInventory(ctx context.Context, api *client.Client, id string, needed bool) (inspected, error) {
	var found struct{ Inventory inspected }
	err := api.Do(ctx, http.MethodGet, "/v1/nodes/"+id+"/inventory", nil, &found)
	if client.Status(err) == http.StatusNotFound || unavailable(err) && !needed {
		return inspected{}, nil
	}
	return found.Inventory, err
}

func unavailable(err error) bool {
	return slices.Contains([]int{http.StatusForbidden, http.StatusUnauthorized, http.StatusNotAcceptable}, client.Status(err))
}

// readPorts fills in a machine's ports, and its port groups if a port is in one.
func readPorts(ctx context.Context, api *client.Client, id string, m *instance.Machine) error {
	var found struct {
		Ports []struct {
			Address string `json:"address"`
			PXE     bool   `json:"pxe_enabled"`
			Group   string `json:"portgroup_uuid"`
		}
		Portgroups []struct{ UUID, Name, Mode string }
	}
	if err := api.Do(ctx, http.MethodGet, "/v1/ports/detail?node="+id, nil, &found); err != nil {
		return err
	}
	for _, p := range found.Ports {
		m.Ports = append(m.Ports, &inventory.Port{Address: p.Address, PXEEnabled: p.PXE, PortgroupUUID: p.Group})
	}
	if !slices.ContainsFunc(m.Ports, func(p *inventory.Port) bool { return p.PortgroupUUID != "" }) {
		return nil
	}
	if err := api.Do(ctx, http.MethodGet, "/v1/portgroups/detail?node="+id, nil, &found); err != nil && !unavailable(err) {
		return err
	}
	for _, g := range found.Portgroups {
		m.Groups = append(m.Groups, &inventory.Portgroup{UUID: g.UUID, Name: g.Name, Mode: g.Mode})
	}
	return nil
}

// Cards returns a function that reads the network cards of a node, by its UUID, from its ports, port groups and inventory.
func Cards(ctx context.Context, api *client.Client) func(id string) (hostaddr.Cards, error) {
	return func(id string) (hostaddr.Cards, error) {
		found, err := readInventory(ctx, api, id, false)
		m := instance.Machine{NICs: found.Interfaces}
		if err == nil {
			err = readPorts(ctx, api, id, &m)
		}
		return m.Cards(), err
	}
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
