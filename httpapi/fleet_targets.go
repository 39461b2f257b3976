// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"

	"ferrite/httpapi/internal/nodefields"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

func targetRoutes() []route {
	targets := openapi.Array(openapi.For[nodefields.Target]("PrometheusTarget"))
	return []route{{
		method: get, path: "/x/prometheus/targets", rule: listNode, handle: strict(listTargets), rank: node.RankBulk,
		doc: openapi.OK("List machines or BMCs for Prometheus", targets, "selector", "address", "port", "fields"),
	}}
}

// listTargets is GET /v1/x/prometheus/targets (P6).
func listTargets(r *request) error {
	view := r.s.site.FieldsFor(r.who)
	address, _ := r.arg("address")
	port, _ := r.arg("port")
	discovery, err := view.Discovery(cmp.Or(address, "host"), port, wire.ParseFields(r.args("fields")))
	if err != nil {
		return invalid("Invalid argument: %s.", err)
	}
	if rule := view.Denied(discovery.Fields...); rule != nil {
		return ops.Denied(rule, r.who)
	}

	keep, err := r.fleetFilters()
	if err != nil {
		return err
	}

	targets := []nodefields.Target{}
	r.s.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		if !keepsAll(keep, n) {
			return true
		}
		if target, ok := discovery.Target(n); ok {
			targets = append(targets, target)
		}
		return true
	})
	return r.document(targets)
}
