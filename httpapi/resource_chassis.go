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

// chassis have no names and contain nodes.
var chassis = &resource[inventory.Chassis]{
	path: "chassis", param: "{chassis}", rulePrefix: "chassis", ident: "chassis_uuid", table: wire.Chassis, rules: inventory.ChassisRules, fieldsSince: 8, detail: true,
}

func chassisNodeRoutes() []route {
	return withDetail(route{
		method: get, path: "/chassis/{chassis}/nodes", rule: policy.Must("node:list"), handle: listChassisNodes, rank: node.RankBulk,
		doc: listDoc("List the nodes of a chassis", "nodes", openapi.Lazy(wire.Nodes.Schema), slices.Sorted(maps.Keys(filters))...),
	})
}

// listChassisNodes is the list of nodes with the chassis as one more filter.
func listChassisNodes(r *request) error {
	c, err := chassis.one(r, r.param(0))
	if err != nil {
		return err
	}
	return r.listNodes(func(n *node.Node) bool { return n.ChassisUUID == c.UUID })
}
