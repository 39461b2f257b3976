// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

func biosRoutes() []route {
	return []route{{
		method: get, path: "/nodes/{node}/bios", since: 40, rule: policy.Must("node:bios:get"), handle: strict(withNode(listBIOS)),
		doc: openapi.OK("List BIOS settings", openapi.Object("bios!", openapi.Array(openapi.Lazy(wire.BIOSSettings.Schema))), "detail", "fields"),
	}, {
		method: get, path: "/nodes/{node}/bios/{setting}", since: 40, rule: policy.Must("node:bios:get"), handle: strict(withNode(showBIOSSetting)),
		doc: openapi.OK("Show a BIOS setting", openapi.Map(openapi.Lazy(wire.BIOSSettings.Schema))),
	}}
}

// bios returns a node's BIOS settings, which are empty until a step has read them.
func (r *request) bios(n *node.Node) []wire.BIOSSetting {
	x, ok := persistence.One[inventory.BIOS](r.s.cfg.Store, n.UUID)
	if !ok {
		return nil
	}
	out := make([]wire.BIOSSetting, len(x.Settings))
	for i, s := range x.Settings {
		out[i] = wire.BIOSSetting{BIOSSetting: s, Node: n.UUID}
	}
	return out
}

func listBIOS(r *request, n *node.Node) error {
	l := listing[wire.BIOSSetting]{table: wire.BIOSSettings, envelope: "bios", since: 74, detailSince: 74}
	return l.answerUnpaged(r, r.bios(n))
}

func showBIOSSetting(r *request, n *node.Node) error {
	for _, s := range r.bios(n) {
		if s.Name == r.param(1) {
			b := append(wire.AppendString(append(r.buffer(), '{'), s.Name), ':')
			b = wire.BIOSSettings.Append(b, &r.view, &s, wire.BIOSSettings.Detail(r.minor()))
			r.json(http.StatusOK, append(b, '}'))
			return nil
		}
	}
	return refuse(node.NotFound, "Node %s doesn't have a BIOS setting '%s'", n.UUID, r.param(1))
}
