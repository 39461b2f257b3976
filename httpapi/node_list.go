// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"maps"
	"slices"
	"strings"

	"ferrite/httpapi/internal/listcache"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/internal/text/prose"
	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// filter is one query argument of the node list: its minimum minor and its predicate.
type filter struct {
	since int
	parse func(r *request, value string) (func(*node.Node) bool, error)
}

// filters of GET /v1/nodes (spec api.md section 3).
var filters = map[string]filter{
	"chassis_uuid":         {1, chassisFilter},
	"instance_uuid":        {1, uuidFilter("instance_uuid", func(n *node.Node) string { return n.InstanceUUID })},
	"associated":           {1, boolFilter("associated", func(n *node.Node) bool { return n.InstanceUUID != "" })},
	"maintenance":          {1, boolFilter("maintenance", (*node.Node).ShownMaintenance)},
	"provision_state":      {9, stateFilter},
	"driver":               {16, textFilter(func(n *node.Node) string { return n.Driver })},
	"resource_class":       {21, textFilter(func(n *node.Node) string { return n.ResourceClass })},
	"fault":                {42, faultFilter},
	"conductor_group":      {46, caseless(func(n *node.Node) string { return n.ConductorGroup })},
	"conductor":            {49, conductorFilter},
	"owner":                {50, textFilter(func(n *node.Node) string { return n.PlacedOwner })},
	"description_contains": {51, containsFilter},
	"retired":              {1, boolFilter("retired", func(n *node.Node) bool { return n.Retired })},
	"lessee":               {65, textFilter(func(n *node.Node) string { return n.Lessee })},
	"project":              {65, projectFilter},
	"shard":                {82, shardFilter},
	"sharded":              {82, boolFilter("sharded", func(n *node.Node) bool { return n.Shard != "" })},
	"include_children":     {83, childrenFilter},
	"parent_node":          {83, parentFilter},
	"selector":             {1, selectorFilter},
	"instance_name":        {104, textFilter(func(n *node.Node) string { return n.InstanceName })},
}

func textFilter(get func(*node.Node) string) func(*request, string) (func(*node.Node) bool, error) {
	return func(_ *request, want string) (func(*node.Node) bool, error) {
		return func(n *node.Node) bool { return get(n) == want }, nil
	}
}

// parentFilter takes the parent's name, too.
func parentFilter(r *request, want string) (func(*node.Node) bool, error) {
	if n, err := r.findNode(want); err == nil {
		want = n.UUID
	}
	want = strings.ToLower(want)
	return func(n *node.Node) bool { return n.ParentNode == want }, nil
}

// caseless is a case-insensitive textFilter for fields stored in lower case.
func caseless(get func(*node.Node) string) func(*request, string) (func(*node.Node) bool, error) {
	fits := textFilter(get)
	return func(r *request, want string) (func(*node.Node) bool, error) { return fits(r, strings.ToLower(want)) }
}

func uuidFilter(name string, get func(*node.Node) string) func(*request, string) (func(*node.Node) bool, error) {
	return func(_ *request, want string) (func(*node.Node) bool, error) {
		if !wire.IsUUID(want) {
			return nil, invalid("Expected a UUID for %s but received %s.", name, want)
		}
		want = strings.ToLower(want)
		return func(n *node.Node) bool { return strings.ToLower(get(n)) == want }, nil
	}
}

// chassisFilter refuses a chassis that is not there, as Ironic does.
func chassisFilter(r *request, want string) (func(*node.Node) bool, error) {
	fits, err := uuidFilter("chassis_uuid", func(n *node.Node) string { return n.ChassisUUID })(r, want)
	if err == nil && r.s.cfg.Resources != nil {
		_, err = chassis.one(r, want)
	}
	return fits, err
}

func boolFilter(name string, get func(*node.Node) bool) func(*request, string) (func(*node.Node) bool, error) {
	return func(_ *request, value string) (func(*node.Node) bool, error) {
		want, err := wire.ParseBool(name, value)
		return func(n *node.Node) bool { return get(n) == want }, err
	}
}

func stateFilter(_ *request, value string) (func(*node.Node) bool, error) {
	if !node.StateKnown(node.State(value)) {
		return nil, invalid("Provision state \"%s\" is not valid", value)
	}
	return func(n *node.Node) bool { return n.ProvisionState == node.State(value) }, nil
}

func faultFilter(_ *request, value string) (func(*node.Node) bool, error) {
	known := []string{node.FaultPower, node.FaultClean, node.FaultRescueAbort, node.FaultService}
	if !slices.Contains(known, value) {
		return nil, invalid("Unrecognized fault value %q, wanted one of %s.", value, prose.OneOf(known))
	}
	return func(n *node.Node) bool { return n.Fault == value }, nil
}

func conductorFilter(r *request, value string) (func(*node.Node) bool, error) {
	return func(n *node.Node) bool { return r.s.cfg.Members.OwnerOf(n) == value }, nil
}

// containsFilter is SQL's case-insensitive LIKE %x%: % is any text and _ any character. A node without a description never matches.
func containsFilter(_ *request, value string) (func(*node.Node) bool, error) {
	fits := like(value)
	return func(n *node.Node) bool { return n.Description != "" && fits(redact.URLSecrets(n.Description)) }, nil // a match would reveal a secret
}

func projectFilter(_ *request, value string) (func(*node.Node) bool, error) {
	return func(n *node.Node) bool { return n.PlacedOwner == value || n.Lessee == value }, nil
}

func shardFilter(_ *request, value string) (func(*node.Node) bool, error) {
	shards := strings.Split(value, ",")
	return func(n *node.Node) bool { return n.Shard != "" && slices.Contains(shards, n.Shard) }, nil
}

// childrenFilter only validates its value. nodeFilters hides child nodes when it is absent.
func childrenFilter(_ *request, value string) (func(*node.Node) bool, error) {
	_, err := wire.ParseBool("include_children", value)
	return func(*node.Node) bool { return true }, err
}

// nodeFilters reads the query of a node list.
func (r *request) nodeFilters() ([]func(*node.Node) bool, error) {
	if err := r.checkRepeatedSelectors(); err != nil {
		return nil, err
	}

	var keep []func(*node.Node) bool
	children := false
	for _, a := range r.query {
		f, ok := filters[a.key]
		if !ok {
			continue
		}
		if f.since > r.minor() {
			return nil, param.TooNew("filter "+a.key, f.since)
		}
		fn, err := f.parse(r, a.value)
		if err != nil {
			return nil, err
		}
		switch a.key {
		case "include_children":
			with, _ := wire.ParseBool(a.key, a.value)
			children = children || with
		case "parent_node", "selector": // a list by selector shows what a job would change
			children = true
			keep = append(keep, fn)
		default:
			keep = append(keep, fn)
		}
	}
	if !children {
		keep = append(keep, func(n *node.Node) bool { return n.ParentNode == "" })
	}
	return keep, nil
}

// nodeListing is the list of nodes before its filters are known.
func (r *request) nodeListing() listing[node.Node] {
	return listing[node.Node]{
		table: wire.Nodes, envelope: "nodes", since: 8, changing: true, walk: r.s.cfg.Store.Nodes, more: r.extensions, ask: (*request).askConfirmed,
		index: r.walkIndex, tagged: r.taggedNodes, cached: r.cachedNodes,
		encoder: func(fields []*wire.Field[node.Node]) func([]byte, *node.Node) []byte {
			return r.nodeEncoder(fields).Append
		},
		older: listcache.ByCreation,
		id:    func(n *node.Node) string { return n.UUID },
		find: func(marker string) (*node.Node, error) {
			if !wire.IsUUID(marker) {
				return nil, invalid("Expected a UUID but received %s.", marker)
			}
			n, ok := r.s.cfg.Store.Node(strings.ToLower(marker))
			if !ok || !r.listed(n) {
				return nil, refuse(node.NotFound, "Node %s could not be found.", marker)
			}
			return n, nil
		},
	}
}

func nodeListRoutes() []route {
	return withDetail(route{
		method: get, path: "/nodes", rule: policy.Must("node:list"), handle: listNodes, rank: node.RankBulk,
		doc: listDoc("List nodes", "nodes", openapi.Lazy(wire.Nodes.Schema), slices.Sorted(maps.Keys(filters))...),
	})
}

func listNodes(r *request) error {
	r.warnIfBlind()
	return r.listNodes()
}

func (r *request) listNodes(more ...func(*node.Node) bool) error {
	if err := r.allow(r.route.doc.Query...); err != nil {
		return err
	}
	keep, err := r.nodeFilters()
	if err != nil {
		return err
	}
	l := r.nodeListing()
	l.keep = append(keep, more...)
	_, l.noNext = r.arg("instance_uuid")
	return l.answer(r)
}
