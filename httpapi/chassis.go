// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"
	"slices"

	"ferrite/httpapi/wire"
	"ferrite/inventory"
	"ferrite/node"
)

// chassis have no names and contain nodes.
var chassis = &resource[inventory.Chassis]{
	path: "chassis", param: "{chassis}", ident: "chassis_uuid", table: wire.Chassis, rules: inventory.ChassisRules, fieldsSince: 8, detail: true,
}

// chassisNodeRoutes are the lists of a chassis' nodes.
var chassisNodeRoutes = []route{
	{method: http.MethodGet, path: "/chassis/{chassis}/nodes", handle: listChassisNodes, rank: node.RankBulk},
	{method: http.MethodGet, path: "/chassis/{chassis}/nodes/detail", handle: listChassisNodesDetail, rank: node.RankBulk},
}

func listChassisNodes(r *request) error {
	return r.chassisNodes(false, append(slices.Clone(pageArgs), "fields", "detail"))
}

func listChassisNodesDetail(r *request) error { return r.chassisNodes(true, pageArgs) }

// chassisNodes is the list of nodes with the chassis as one more filter.
func (r *request) chassisNodes(whole bool, known []string) error {
	c, err := chassis.one(r, r.param(0))
	if err != nil {
		return err
	}
	return r.listNodes(whole, known, func(n *node.Node) bool { return n.ChassisUUID == c.UUID })
}
