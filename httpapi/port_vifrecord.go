// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"maps"
	"net/http"
	"slices"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// maxVIFBytes bounds the ID of a recorded VIF. Neutron's are UUIDs.
const maxVIFBytes = 255

// vifRecordRoutes are for system admins only, because nobody checks whose VIFs these are.
func vifRecordRoutes() []route {
	return []route{{
		method: put, path: "/x/nodes/{node}/vifs", rule: policy.Must("node:vif:record"), handle: strict(withNode(recordVIFs)), rank: node.RankBulk,
		doc: openapi.NoContent("Record the VIFs that another service has attached", openapi.Object("vifs!", "object")),
	}}
}

// recordVIFs replaces the VIFs of a node that is being moved here, and calls no network service. Each port or group is one commit, so a
// request that failed is repeated.
func recordVIFs(r *request, n *node.Node) error {
	body, err := wire.DecodeObject(r.ctx.PostBody())
	if err != nil {
		return err
	}
	given, ok := body["vifs"].(map[string]any)
	if !ok || len(body) > 1 {
		return invalid(`Wanted only "vifs", an object with the UUIDs of ports or port groups as keys and the IDs of their VIFs as values.`)
	}
	vifs := map[string]string{}
	for _, place := range slices.Sorted(maps.Keys(given)) {
		id, _ := given[place].(string)
		if id == "" || len(id) > maxVIFBytes {
			return invalid("The VIF of %s: wanted an ID of 1 to %d bytes, found %s.", wire.Shown(place), maxVIFBytes, wire.Shown(given[place]))
		}
		vifs[place] = id
	}
	store := r.s.cfg.Store
	updates, err := inventory.RecordVIFs(inventory.Around{
		Node: n, Ports: persistence.Of[inventory.Port](store, n.UUID), Groups: persistence.Of[inventory.Portgroup](store, n.UUID),
	}, vifs)
	if err != nil {
		return err
	}
	for _, m := range updates {
		if _, err := r.do(n.UUID, m); err != nil {
			return err
		}
	}
	r.empty(http.StatusNoContent)
	return nil
}
