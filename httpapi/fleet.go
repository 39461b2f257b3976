// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bytes"
	"compress/gzip"
	"errors"
	"maps"
	"net/http"
	"slices"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/watch"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

func fleetRoutes() []route {
	query := slices.DeleteFunc(append(slices.Sorted(maps.Keys(filters)), "fields"), func(name string) bool { return name == "include_children" })
	watchQuery := slices.DeleteFunc(slices.Concat(query, []string{"from", "kinds"}), func(name string) bool { return name == "conductor" })
	column := openapi.Object(
		"lines", "string",
		"values", openapi.Array(openapi.Schema{"type": []string{"string", "number", "boolean", "object", "array", "null"}, "items": openapi.Schema{}}),
		"width", "int", "codes", "string")
	fleet := openapi.Titled("Fleet", openapi.Object("revision!", "int", "placement!", "string", "count!", "int",
		"uuids!", "string", "columns!", openapi.Map(openapi.Titled("FleetColumn", column))))
	return []route{{
		method: get, path: "/x/fleet", rule: policy.Must("node:list"), handle: showFleet, rank: node.RankBulk,
		doc: openapi.OK("List all nodes as columns", fleet, query...),
	}, {
		method: get, path: "/x/fields", rule: policy.Must("node:list"), handle: strict(listFields), local: true,
		doc: openapi.OK("List the fields of selectors and columns", openapi.For[fieldList]("Fields")),
	}, {
		method: get, path: "/x/watch", rule: policy.Must("node:list"), handle: watchChanges, rank: node.RankBulk, // authorizeWatch checks other kinds
		doc: openapi.Stream("Follow changes as server-sent events or over a WebSocket", "text/event-stream", watchQuery...).
			Of(openapi.Lazy(watchSchema)).Takes("Last-Event-ID"),
	}}
}

// showFleet is GET /v1/x/fleet (P6): all nodes as columns, with the revision at which a watch continues.
func showFleet(r *request) error {
	fields, keep, err := r.fleetQuery()
	if err == nil && getBaseline.AllowsAll(r.who) && slices.Contains(wire.Nodes.Names(fields), ops.DriftField) {
		err = r.caller().AwaitDrift()
	}
	if err != nil {
		return err
	}
	rev, placement := r.tellRevision(), r.s.placement()
	nodes, unchanged := r.taggedNodes(rev, fields, func() (nodes []*node.Node) {
		r.s.cfg.Store.Nodes(nil, func(n *node.Node) bool {
			if keepsAll(keep, n) {
				nodes = append(nodes, n)
			}
			return true
		})
		return nodes
	})
	r.header("Vary", "Accept-Encoding")
	if unchanged {
		return nil
	}
	r.askConfirmed(nodes, fields)
	b, err := wire.AppendColumns(watch.AppendPosition(r.buffer(), rev, placement), &r.view, nodes, fields)
	if err != nil {
		return err
	}
	if b = append(b, '}'); r.ctx.Request.Header.HasAcceptEncoding("gzip") {
		r.header("Content-Encoding", "gzip")
		if b, err = compress(b); err != nil {
			return err
		}
	}
	r.json(http.StatusOK, b)
	return nil
}

func compress(b []byte) ([]byte, error) {
	var out bytes.Buffer
	z, err := gzip.NewWriterLevel(&out, gzip.BestSpeed)
	if err != nil {
		return nil, err
	}
	_, err = z.Write(b)
	err = errors.Join(err, z.Close())
	return out.Bytes(), err
}

// fleetQuery reads the arguments that fleet and watch share: fields, and the filters of the node list. Child nodes are included.
func (r *request) fleetQuery(more ...string) (fields []*wire.Field[node.Node], keep []func(*node.Node) bool, err error) {
	r.version.Minor, r.view.Minor = wire.MaxMinor, wire.MaxMinor // no microversion changes our own paths (P6)
	known := slices.DeleteFunc(slices.Collect(maps.Keys(filters)), func(name string) bool { return name == "include_children" })
	if err := r.allow(slices.Concat(known, more, []string{"fields"})...); err != nil {
		return nil, nil, err
	}
	keep, err = r.fleetFilters()
	if err != nil {
		return nil, nil, err
	}
	fields, err = wire.Columns(r.args("fields"), r.s.site.FieldsFor(r.who).Column, r.s.cfg.Place...)
	return fields, keep, err
}

// fleetFilters returns the predicates of the query's filters, and of the nodes that the caller may list.
func (r *request) fleetFilters() (keep []func(*node.Node) bool, _ error) {
	if err := r.checkRepeatedSelectors(); err != nil {
		return nil, err
	}

	for _, a := range r.query {
		if f, ok := filters[a.key]; ok {
			fn, err := f.parse(r, a.value)
			if err != nil {
				return nil, err
			}
			keep = append(keep, fn)
		}
	}
	if !listNode.AllowsAll(r.who) { // A2
		keep = append(keep, readableBy[node.Node](r.who, listNode, r.s.cfg.Store))
	}
	return keep, nil
}
