// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/wire"
	"ferrite/inventory"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/policy"
)

func firmwareRoutes() []route {
	return []route{{
		method: get, path: "/nodes/{node}/firmware", since: 86, rule: policy.Must("node:firmware:get"), handle: strict(withNode(listFirmware)),
		doc: openapi.OK("List firmware versions", openapi.Object("firmware!", openapi.Array(openapi.Lazy(wire.FirmwareComponents.Schema))), "detail", "fields"),
	}}
}

// listFirmware shows the versions that verification and firmware steps have reported. It does not ask the BMC.
func listFirmware(r *request, n *node.Node) error {
	var components []inventory.FirmwareComponent
	if x, ok := persistence.One[inventory.Firmware](r.s.cfg.Reader, n.UUID); ok {
		components = x.Components
	}
	l := listing[inventory.FirmwareComponent]{table: wire.FirmwareComponents, envelope: "firmware", since: 86}
	return l.answerUnpaged(r, components)
}
