// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"
	"slices"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/wire"
	"ferrite/inventory"
	"ferrite/node"
	"ferrite/policy"
)

// volumeConnectors and volumeTargets belong to nodes, whose owners change them.
var (
	volumeConnectors = volume("connectors", wire.VolumeConnectors, inventory.VolumeConnectorRules, func(x *inventory.VolumeConnector) string { return x.NodeUUID })
	volumeTargets    = volume("targets", wire.VolumeTargets, inventory.VolumeTargetRules, func(x *inventory.VolumeTarget) string { return x.NodeUUID })
)

func volume[T any](name string, table *wire.Table[T], rules *inventory.Resource[T], owner func(*T) string) *resource[T] {
	return &resource[T]{
		path: "volume/" + name, envelope: name, param: "{uuid}", rulePrefix: "volume", since: 32, old: gonePlain, oldReads: gonePlain, detailSince: 32,
		table: table, rules: rules, send: belonging(owner),
		args: []string{"node"},
		keep: func(r *request, l *listing[T]) error {
			ident, ok := r.arg("node")
			if !ok {
				return nil
			}
			_, err := placed(r, l, owner, "node", ident)
			return err
		},
	}
}

func volumeRoutes() []route {
	links := openapi.OK("Link to volume connectors and targets", openapi.Object("links!", "array[2]", "connectors!", "array[2]", "targets!", "array[2]"))
	return slices.Concat([]route{{
		method: get, path: "/volume", since: 32, old: gonePlain, rule: policy.Must("volume:get"), handle: showVolumes, local: true,
		doc: links,
	}, {
		method: get, path: "/nodes/{node}/volume", since: 32, rule: policy.Must("volume:get"), handle: withNode(showNodeVolumes),
		doc: links,
	}}, volumeConnectors.routes(), volumeTargets.routes(), ofNode(volumeConnectors, 32), ofNode(volumeTargets, 32))
}

func showVolumes(r *request) error { return r.volumes("volume") }

func showNodeVolumes(r *request, n *node.Node) error {
	return r.volumes("nodes/" + n.UUID + "/volume")
}

// volumes returns links to the connectors and targets below a path.
func (r *request) volumes(path string) error {
	if err := r.allow(); err != nil {
		return err
	}
	b := append(r.buffer(), '{')
	for i, x := range []struct{ key, below string }{{"links", "/"}, {"connectors", "/connectors"}, {"targets", "/targets"}} {
		if i > 0 {
			b = append(b, ',')
		}
		b = wire.AppendString(append(append(append(b, '"'), x.key...), `":[{"href":`...), r.base+"/v1/"+path+x.below)
		b = wire.AppendString(append(b, `,"rel":"self"},{"href":`...), r.base+"/"+path+x.below)
		b = append(b, `,"rel":"bookmark"}]`...)
	}
	r.json(http.StatusOK, append(b, '}'))
	return nil
}
