// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"maps"
	"slices"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// groups are port groups, found by their names, too.
var groups = &resource[inventory.Portgroup]{
	path: "portgroups", param: "{portgroup}", rulePrefix: "portgroup", since: 23, old: gonePlain, oldReads: gonePlain, detail: true,
	table: wire.Portgroups, rules: inventory.PortgroupRules,
	blank: inventory.BlankPortgroup, send: belonging(nodeOfGroup), patch: wire.CheckPortgroupPatch,
	find: byName[inventory.Portgroup]("groupname/"),
	args: slices.Sorted(maps.Keys(groupFilters)), keep: filterGroups,
}

func nodeOfGroup(x *inventory.Portgroup) string { return x.NodeUUID }

// groupFilters are the query arguments of the list and the minors since which they exist.
var groupFilters = map[string]int{"node": 23, "address": 23, "shard": 106, "conductor_groups": 99}

func filterGroups(r *request, l *listing[inventory.Portgroup]) error {
	_, err := r.filters(groupFilters, []string{"node", "shard"}, func(key, value string) error {
		if ok, err := placed(r, l, nodeOfGroup, key, value); ok {
			return err
		}
		mac, err := inventory.NormalizeMAC(value)
		if err != nil {
			return invalid("%s", err)
		}
		l.keep = append(l.keep, func(x *inventory.Portgroup) bool { return x.Address == mac })
		return nil
	})
	return err
}

func groupPortRoutes() []route {
	return withDetail(route{
		method: get, path: "/portgroups/{portgroup}/ports", since: 24, old: gonePlain, rule: policy.Must("port:list"), handle: strict(listGroupPorts), rank: node.RankBulk,
		doc: listDoc("List the ports of a portgroup", "ports", openapi.Lazy(wire.Ports.Schema)),
	})
}

func listGroupPorts(r *request) error {
	g, err := groups.one(r, r.param(0))
	if err != nil {
		return err
	}
	l := ports.listing(r)
	if n, ok := r.s.cfg.Store.Node(g.NodeUUID); ok {
		within(r, &l, n)
	}
	l.keep = append(l.keep, func(p *inventory.Port) bool { return p.PortgroupUUID == g.UUID })
	return l.answer(r)
}
