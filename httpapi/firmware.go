// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/wire"
	"ferrite/inventory"
	"ferrite/persistence"
	"ferrite/policy"
)

func firmwareRoutes() []route {
	return []route{{
		method: get, path: "/nodes/{node}/firmware", since: 86, rule: policy.Must("node:firmware:get"), handle: strict(listFirmware),
		doc: openapi.OK("List firmware versions", openapi.Object("firmware!", openapi.Array(openapi.Lazy(wire.FirmwareComponents.Schema))), "detail", "fields"),
	}}
}

// listFirmware shows the versions that verification and firmware steps have reported. It does not ask the BMC.
func listFirmware(r *request) error {
	n, err := r.theNode()
	if err != nil {
		return err
	}
	l, p := listing[inventory.FirmwareComponent]{table: wire.FirmwareComponents, since: 86}, paging[inventory.FirmwareComponent]{}
	if err := l.fields(r, &p); err != nil {
		return err
	}
	b := append(r.buffer(), `{"firmware":[`...)
	if x, ok := persistence.One[inventory.Firmware](r.s.cfg.Reader, n.UUID); ok {
		for i := range x.Components {
			if i > 0 {
				b = append(b, ',')
			}
			b = wire.FirmwareComponents.Append(b, &r.view, &x.Components[i], p.fields)
		}
	}
	r.json(http.StatusOK, append(b, `]}`...))
	return nil
}
