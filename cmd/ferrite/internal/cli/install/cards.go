// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"context"
	"net/http"
	"slices"

	"ferrite/client"
	"ferrite/deploy/instance"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hostaddr"
)

// readNICs returns the interfaces of a node's inventory, or nothing if the caller cannot get one.
func readNICs(ctx context.Context, api *client.Client, id string) ([]any, error) {
	var found struct{ Inventory struct{ Interfaces []any } }
	err := api.Do(ctx, http.MethodGet, "/v1/nodes/"+id+"/inventory", nil, &found)
	if client.Status(err) == http.StatusNotFound || unavailable(err) {
		return nil, nil
	}
	return found.Inventory.Interfaces, err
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
		nics, err := readNICs(ctx, api, id)
		m := instance.Machine{NICs: nics}
		if err == nil {
			err = readPorts(ctx, api, id, &m)
		}
		return m.Cards(), err
	}
}
