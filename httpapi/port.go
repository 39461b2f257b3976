// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"maps"
	"net/http"
	"reflect"
	"slices"

	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// ports belong to nodes, whose owners change them.
var ports = &resource[inventory.Port]{
	path: "ports", param: "{port}", rulePrefix: "port", table: wire.Ports, rules: inventory.PortRules, fieldsSince: 8, detail: true,
	blank: inventory.Defaults, check: checkPort, patch: wire.CheckPortPatch, find: portByName, send: belonging(nodeOfPort),
	args: slices.Sorted(maps.Keys(portFilters)), keep: filterPorts, search: searchPorts,
}

// checkPort checks the port rules that the field table cannot express.
func checkPort(r *request, body map[string]any, p *inventory.Port) error {
	if body != nil {
		if err := wire.CheckNewPort(body, p); err != nil {
			return err
		}
	}
	old, ok := persistence.One[inventory.Port](r.s.cfg.Store, p.UUID) // an unchanged link may come from another microversion
	if !ok || old.IsSmartNIC != p.IsSmartNIC || !reflect.DeepEqual(old.LocalLinkConnection, p.LocalLinkConnection) {
		if err := wire.CheckLink(p, r.minor()); err != nil {
			return err
		}
	}
	if g, ok := persistence.One[inventory.Portgroup](r.s.cfg.Store, p.PortgroupUUID); ok && g.NodeUUID != p.NodeUUID {
		return invalid("Portgroup %s belongs to node %s: wanted one of node %s.", g.UUID, g.NodeUUID, p.NodeUUID)
	}
	return nil
}

// portByName finds a port by its name, from 1.88 on; DELETE accepts only the UUID.
func portByName(r *request, ident string) (*inventory.Port, error) {
	if r.minor() < 88 || r.method() == http.MethodDelete {
		return nil, invalid("Expected a UUID but received %s.", ident)
	}
	k, ok := r.s.cfg.Store.Holder("portname/" + ident)
	if !ok && !wire.IsName(ident) { // a MAC address, most likely
		return nil, invalid("Expected UUID or name but received %s.", ident)
	}
	p, _ := persistence.One[inventory.Port](r.s.cfg.Store, k.ID)
	return p, nil
}

// portFilters are the query arguments of the port list and the minors since which they exist.
var portFilters = map[string]int{
	"node": 1, "node_uuid": 1, "address": 1, "portgroup": 24, "shard": 82, "description_contains": 97, "conductor_groups": 99,
}

func nodeOfPort(p *inventory.Port) string { return p.NodeUUID }

// searchPorts has the links unpacked only for a list that shows them. No list is filtered or sorted by them.
// A descending list begins with the newest port, because otherwise each port would displace an older one and be unpacked.
func searchPorts(store persistence.Store, after *inventory.Port, p *paging[inventory.Port], wanted, fn func(*inventory.Port) bool) {
	showsLinks := slices.Contains(wire.Ports.Names(p.fields), "local_link_connection")
	store.FindPorts(persistence.PortSearch{After: after, Wanted: wanted, WithoutLinks: !showsLinks, NewestFirst: p.desc}, fn)
}

// filterPorts narrows a list by the query.
func filterPorts(r *request, l *listing[inventory.Port]) error {
	places, err := r.filters(portFilters, []string{"node", "portgroup", "shard"}, func(key, value string) error {
		if ok, err := placed(r, l, nodeOfPort, key, value); ok {
			return err
		}
		keep := func(fn func(*inventory.Port) bool) { l.keep = append(l.keep, fn) }
		switch key {
		case "address":
			mac, err := inventory.NormalizeMAC(value)
			if err != nil {
				return invalid("%s", err)
			}
			keep(func(p *inventory.Port) bool { return p.Address == mac })
		case "portgroup":
			g, err := groups.one(r, value)
			if err != nil {
				return err
			}
			keep(func(p *inventory.Port) bool { return p.PortgroupUUID == g.UUID })
		case "description_contains":
			fits := like(value)
			keep(func(p *inventory.Port) bool { return p.Description != "" && fits(p.Description) })
		}
		return nil
	})
	if address, ok := r.arg("address"); err == nil && ok && places == 0 {
		r.portAt(l, address)
	}
	return err
}

// portAt narrows a listing to the one port that can have an address, without a full scan.
func (r *request) portAt(l *listing[inventory.Port], address string) {
	l.narrow(func(after *inventory.Port, fn func(*inventory.Port) bool) {
		mac, _ := inventory.NormalizeMAC(address) // checked by the filter
		k, _ := r.s.cfg.Store.Holder("mac/" + mac)
		if p, ok := persistence.One[inventory.Port](r.s.cfg.Store, k.ID); ok && (after == nil || l.older(p, after) > 0) {
			fn(p)
		}
	})
}
