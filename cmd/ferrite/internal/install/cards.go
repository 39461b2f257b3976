// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"context"
	"net/http"
	"slices"

	"ferrite/client"
	"ferrite/deploy/instance"
	"ferrite/internal/hostaddr"
	"ferrite/inventory"
)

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
