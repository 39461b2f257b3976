// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"net/http"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/policy"
	"ferrite/internal/host/gcburst"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hardware"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

func firmwareRoutes() []route {
	return []route{{
		method: get, path: "/nodes/{node}/firmware", since: 86, rule: policy.Must("node:firmware:get"), handle: strict(withNode(listFirmware)),
		doc: openapi.OK("List firmware versions", openapi.Object("firmware!", openapi.Array(openapi.Lazy(wire.FirmwareComponents.Schema))), "detail", "fields"),
	}, {
		method: get, path: "/x/firmware", rule: policy.Must("node:list"), handle: strict(showFleetFirmware), rank: node.RankBulk,
		doc: openapi.OK("List firmware versions by model", openapi.For[hardware.Report]("FirmwareReport"), "selector", "all", "brief"),
	}, {
		method: get, path: "/x/firmware/incomparable", rule: policy.Must("node:list"), handle: strict(showIncomparable), rank: node.RankBulk,
		doc: openapi.OK("Name the nodes whose versions a selector cannot compare", openapi.Object("warnings!", "array of string"), "selector"),
	}}
}

// listFirmware shows the versions that verification and firmware steps have reported. It does not ask the BMC.
func listFirmware(r *request, n *node.Node) error {
	var components []inventory.FirmwareComponent
	if x, ok := persistence.One[inventory.Firmware](r.s.cfg.Store, n.UUID); ok {
		components = x.Components
	}
	l := listing[inventory.FirmwareComponent]{table: wire.FirmwareComponents, envelope: "firmware", since: 86}
	return l.answerUnpaged(r, components)
}

// showFleetFirmware is GET /v1/x/firmware. It asks no BMC.
func showFleetFirmware(r *request) error {
	text, given := r.arg("selector")
	if !given {
		text = "*"
	}
	wanted, _ := r.arg("all")
	all, err := wire.ParseBool("all", cmp.Or(wanted, "false"))
	if err != nil {
		return err
	}
	wanted, _ = r.arg("brief")
	brief, err := wire.ParseBool("brief", cmp.Or(wanted, "false"))
	if err != nil {
		return err
	}
	_, matches, err := r.parseSelector(text)
	if err != nil {
		return err
	}
	census, getFirmware := hardware.NewCensus(r.s.cfg.Hardware.Drivers()), policy.Must("node:firmware:get")
	census.All, census.Brief = all, brief
	if all {
		gcburst.Begin()
	}
	census.Planned, err = r.s.jobs.UpdateRefusals(r.caller())
	if err != nil {
		return err
	}
	r.s.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		if t := targetOf(n); ops.Finds(r.who, n) && getFirmware.Allows(r.who, t) && matches(n) { // A2
			census.Add(n, getInventory.Allows(r.who, t))
		}
		return true
	})
	return r.marshal(http.StatusOK, census.Report())
}
