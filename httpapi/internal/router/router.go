// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package router

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
)

// Tree holds the routes at one path and the trees of the paths below it. The zero value is empty.
type Tree[R any] struct {
	literal map[string]*Tree[R]
	param   *Tree[R]
	routes  map[string]*R // by method
}

// Add adds the route of a method and a pattern. It panics if they have one already, because that is a defect of the table.
func (t *Tree[R]) Add(method string, pattern []string, route *R) {
	for _, seg := range pattern {
		t = t.child(seg)
	}
	if t.routes[method] != nil {
		panic(fmt.Sprintf("route %s /%s is in the table twice", method, strings.Join(pattern, "/")))
	}
	if t.routes == nil {
		t.routes = map[string]*R{}
	}
	t.routes[method] = route
}

func (t *Tree[R]) child(seg string) *Tree[R] {
	if strings.HasPrefix(seg, "{") {
		if t.param == nil {
			t.param = &Tree[R]{}
		}
		return t.param
	}
	if t.literal == nil {
		t.literal = map[string]*Tree[R]{}
	}
	if t.literal[seg] == nil {
		t.literal[seg] = &Tree[R]{}
	}
	return t.literal[seg]
}

// Find returns the tree at a path, or nil if the path has no route. It appends the values of variables to params.
func (t *Tree[R]) Find(segs, params []string) (*Tree[R], []string) {
	if len(segs) == 0 {
		if t.routes == nil {
			return nil, nil
		}
		return t, params
	}
	if c := t.literal[segs[0]]; c != nil {
		if found, p := c.Find(segs[1:], params); found != nil {
			return found, p
		}
	}
	if t.param != nil && segs[0] != "" {
		return t.param.Find(segs[1:], append(params, segs[0]))
	}
	return nil, nil
}

// Route returns the route of a method at this path, or nil.
func (t *Tree[R]) Route(method string) *R { return t.routes[method] }

// Methods returns the methods that have a route at this path, in alphabetical order.
func (t *Tree[R]) Methods() []string { return slices.Sorted(maps.Keys(t.routes)) }

// Segments splits a path: "/nodes/x" is [nodes x], "/" is [].
func Segments(path string) []string {
	path = strings.TrimPrefix(path, "/")
	if path == "" {
		return nil
	}
	return strings.Split(path, "/")
}

// Split takes a request's path apart: one trailing slash is ignored, and escapes are decoded. ok is
// false when an escape is broken.
func Split(path string) (segs []string, ok bool) {
	for strings.HasPrefix(path, "//") { // of an endpoint that ends with a slash
		path = path[1:]
	}
	if len(path) > 1 {
		path = strings.TrimSuffix(path, "/")
	}
	segs = Segments(path)
	for i, s := range segs {
		if strings.IndexByte(s, '%') < 0 {
			continue
		}
		d, err := url.PathUnescape(s)
		if err != nil {
			return nil, false
		}
		segs[i] = d
	}
	return segs, true
}
