// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package router_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/internal/router"
)

// treeOf builds a tree whose routes are their own "METHOD /pattern".
func treeOf(routes ...string) *router.Tree[string] {
	tree := &router.Tree[string]{}
	for _, route := range routes {
		method, pattern, _ := strings.Cut(route, " ")
		tree.Add(method, router.Segments(pattern), &route)
	}
	return tree
}

func TestFindPrefersLiteralsAndFallsBackToVariables(t *testing.T) {
	tree := treeOf("GET /nodes/detail", "GET /nodes/{node}", "GET /nodes/{node}/bios/{setting}", "GET /nodes/states/{node}")
	for path, want := range map[string][]string{
		"/nodes/detail":        {"GET /nodes/detail"},
		"/nodes/n1":            {"GET /nodes/{node}", "n1"},
		"/nodes/states":        {"GET /nodes/{node}", "states"},
		"/nodes/states/bios/x": {"GET /nodes/{node}/bios/{setting}", "states", "x"},
	} {
		found, params := tree.Find(router.Segments(path), nil)
		require.NotNil(t, found, path)
		assert.Equal(t, want, append([]string{*found.Route("GET")}, params...), path)
	}
	for _, path := range []string{"/", "/nodes", "/nodes/n1/bios", "/nodes//bios/x", "/nodes/n1/bios/x/y"} {
		found, _ := tree.Find(router.Segments(path), nil)
		assert.Nil(t, found, path)
	}
}

func TestAPathKnowsItsMethods(t *testing.T) {
	found, _ := treeOf("PUT /a", "GET /a", "DELETE /a", "POST /a/b").Find([]string{"a"}, nil)
	assert.Equal(t, []string{"DELETE", "GET", "PUT"}, found.Methods())
	assert.Nil(t, found.Route("POST"))
}

func TestARouteCannotBeAddedTwice(t *testing.T) {
	assert.PanicsWithValue(t, "route GET /a/{y} is in the table twice", func() { treeOf("GET /a/{x}", "GET /a/{y}") })
}

func TestFindAllocatesNothing(t *testing.T) {
	tree, segs, params := treeOf("GET /nodes/{node}"), []string{"nodes", "n1"}, make([]string, 0, 1)
	assert.Zero(t, testing.AllocsPerRun(10, func() { tree.Find(segs, params) }))
}

func TestSplit(t *testing.T) {
	for path, want := range map[string][]string{
		"/": nil, "/v1/nodes/": {"v1", "nodes"}, "///v1": {"v1"}, "/a//": {"a", ""}, "/a%2Fb/c%20d+e": {"a/b", "c d+e"},
	} {
		segs, ok := router.Split(path)
		assert.True(t, ok, path)
		assert.Equal(t, want, segs, path)
	}
	_, ok := router.Split("/a/%zz")
	assert.False(t, ok)
}
