// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

func subresourceRoutes() []route {
	entry, rule := openapi.Lazy(wire.History.Schema), policy.Must("node:history:get")
	history := withDetail(route{ // "baremetal node history list --long" asks for /detail
		method: get, path: "/nodes/{node}/history", since: 78, rule: rule, handle: strict(withNode(listHistory)),
		doc: openapi.OK("List history events", openapi.Object("history!", openapi.Array(entry), "next", "string"), slices.Concat(pageArgs, []string{"detail"})...),
	})
	return append(history, route{
		method: get, path: "/nodes/{node}/history/{event}", since: 78, rule: rule, handle: strict(withNode(showHistory)),
		doc: openapi.OK("Show a history event", entry),
	}, route{
		method: get, path: "/nodes/{node}/children", since: 83, rule: policy.Must("node:get"), handle: strict(withNode(listChildren)),
		doc: openapi.OK("List child nodes", openapi.Object("children!", "array of string", "links", "object")),
	})
}

// listChildren are the nodes whose parent is this one.
func listChildren(r *request, n *node.Node) error {
	children := []string{}
	r.s.cfg.Store.Nodes(nil, func(c *node.Node) bool {
		if c.ParentNode == n.UUID && r.sees(c) {
			children = append(children, c.UUID)
		}
		return true
	})
	b := wire.AppendStrings(append(r.buffer(), `{"children":`...), children)
	b = wire.AppendString(append(b, `,"links":{"href":`...), r.base+"/v1/nodes?parent_node="+n.UUID)
	r.json(http.StatusOK, append(b, `,"rel":"children"}}`...))
	return nil
}

// history is the listing of a node's history entries, oldest first.
func (r *request) history(n *node.Node) listing[node.Entry] {
	older := func(a, b *node.Entry) int {
		return cmp.Or(a.CreatedAt.Compare(b.CreatedAt), strings.Compare(a.UUID, b.UUID))
	}
	walk := func(after *node.Entry, fn func(*node.Entry) bool) {
		var all []*node.Entry
		from := 0 // the entry after the marker; old entries are trimmed, so a missing marker preceded all that remain
		r.s.cfg.Store.Scan(persistence.KindHistory, n.UUID+"/", func(rec persistence.Record) bool {
			if e, ok := rec.Value.(*node.Entry); ok {
				if all = append(all, e); after != nil && e.UUID == after.UUID {
					from = len(all)
				}
			}
			return true
		})
		for _, e := range all[from:] {
			if !fn(e) {
				return
			}
		}
	}
	return listing[node.Entry]{
		table: wire.History, envelope: "history", of: n.UUID, changing: true, walk: walk, older: older,
		id: func(e *node.Entry) string { return e.UUID },
		show: func(e *node.Entry) *node.Entry {
			short := *e
			short.Event = wire.ShortEvent(e.Event)
			return &short
		},
		find: func(id string) (*node.Entry, error) {
			id = strings.ToLower(id)
			var found *node.Entry
			walk(nil, func(e *node.Entry) bool {
				if e.UUID == id {
					found = e
				}
				return found == nil
			})
			if found == nil {
				return nil, refuse(node.NotFound, "Node history record %s could not be found.", id)
			}
			return found, nil
		},
	}
}

func listHistory(r *request, n *node.Node) error {
	l := r.history(n)
	return l.answer(r)
}

func showHistory(r *request, n *node.Node) error {
	l := r.history(n)
	e, err := l.find(r.param(1))
	if err != nil {
		return err
	}
	r.json(http.StatusOK, wire.History.Append(r.buffer(), &r.view, e, wire.History.Detail(r.minor())))
	return nil
}
