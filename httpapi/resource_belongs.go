// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"slices"
	"strings"

	"ferrite/httpapi/internal/param"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// belonging sends a message about a resource to the owner of its node.
func belonging[T any](nodeOf func(*T) string) func(r *request, x *T, m node.Msg) (*T, error) {
	return func(r *request, x *T, m node.Msg) (*T, error) {
		reply, err := r.do(nodeOf(x), inventory.ToOwner(m))
		done, _ := reply.(*T)
		return done, err
	}
}

// ofNode returns the routes that list a node's resources.
func ofNode[T any](k *resource[T], since int) []route {
	list := func(r *request, n *node.Node) error {
		l := k.listing(r)
		within(r, &l, n)
		return l.answer(r)
	}
	return k.listRoutes(route{path: "/nodes/{node}/" + k.path, since: since, handle: strict(withNode(list))}, "List a node's ")
}

// within narrows a listing to one node's resources without a full scan.
func within[T any](r *request, l *listing[T], n *node.Node) {
	l.narrow(func(after *T, fn func(*T) bool) {
		for _, x := range persistence.Of[T](r.s.cfg.Store, n.UUID) {
			if (after == nil || l.older(x, after) > 0) && !fn(x) {
				return
			}
		}
	})
}

// placed narrows a listing by a filter on the resources' nodes; ok = the query argument is such a filter.
func placed[T any](r *request, l *listing[T], nodeOf func(*T) string, key, value string) (ok bool, err error) {
	owner := func(x *T) *node.Node {
		if n, ok := r.s.cfg.Store.Node(nodeOf(x)); ok {
			return n
		}
		return &node.Node{}
	}
	switch key {
	case "node", "node_uuid":
		n, err := r.findNode(value)
		if err != nil {
			return true, err
		}
		within(r, l, n)
	case "shard":
		shards := strings.Split(value, ",")
		l.keep = append(l.keep, func(x *T) bool { s := owner(x).Shard; return s != "" && slices.Contains(shards, s) })
	case "conductor_groups":
		groups := strings.Split(strings.ToLower(value), ",")
		l.keep = append(l.keep, func(x *T) bool { return slices.Contains(groups, owner(x).ConductorGroup) })
	default:
		return false, nil
	}
	return true, nil
}

// filters reads a list's query arguments, each with its minimum minor. At most one of places may be given.
func (r *request) filters(since map[string]int, places []string, apply func(key, value string) error) (given int, err error) {
	seen := map[string]bool{}
	for _, a := range r.query {
		minor, ok := since[a.key]
		if !ok {
			continue
		}
		if minor > r.minor() {
			return given, param.TooNew("filter "+a.key, minor)
		}
		if place := strings.TrimSuffix(a.key, "_uuid"); slices.Contains(places, place) && !seen[place] {
			seen[place] = true
			given++
		}
		if err := apply(a.key, a.value); err != nil {
			return given, err
		}
	}
	if given > 1 {
		return given, refuse(node.Forbidden, "Only one of %s may be given: found %d.", strings.Join(places, ", "), given)
	}
	return given, nil
}
