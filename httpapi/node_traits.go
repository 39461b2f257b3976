// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

func traitRoutes() []route {
	return []route{{
		method: get, path: "/nodes/{node}/traits", since: 37, old: notMine, rule: policy.Must("node:traits:list"), handle: strict(withNode(listTraits)),
		doc: openapi.OK("List traits", openapi.Object("traits!", "array of string")),
	}, {
		method: put, path: "/nodes/{node}/traits", since: 37, old: notAllowed, rule: policy.Must("node:traits:set"), handle: setTraits,
		doc: openapi.NoContent("Replace all traits", openapi.Object("traits!", "array of string")),
	}, {
		method: del, path: "/nodes/{node}/traits", since: 37, rule: policy.Must("node:traits:delete"), handle: strict(clearTraits),
		doc: openapi.NoContent("Remove all traits", nil),
	}, {
		method: put, path: "/nodes/{node}/traits/{trait}", since: 37, old: notAllowed, rule: policy.Must("node:traits:set"), handle: addTrait,
		doc: openapi.NoContent("Add a trait", nil),
	}, {
		method: del, path: "/nodes/{node}/traits/{trait}", since: 37, rule: policy.Must("node:traits:delete"), handle: removeTrait,
		doc: openapi.NoContent("Remove a trait", nil),
	}}
}

func listTraits(r *request, n *node.Node) error {
	r.etag(n)
	b := wire.AppendStrings(append(r.buffer(), `{"traits":`...), n.Traits)
	r.json(http.StatusOK, append(b, '}'))
	return nil
}

// traits parses the traits in the body of a PUT.
func (r *request) traits() ([]string, error) {
	args, err := r.arguments("traits")
	if err != nil {
		return nil, err
	}
	v, err := param.Needed(args, "traits")
	if err != nil {
		return nil, err
	}
	return wire.ParseTraits(v)
}

func setTraits(r *request) error {
	traits, err := r.traits()
	if err != nil {
		return err
	}
	return r.changed(node.SetTraits{Traits: traits})
}

func clearTraits(r *request) error {
	return r.changed(node.SetTraits{Traits: []string{}})
}

// checkNewTrait checks a request that adds the trait in its path.
func (r *request) checkNewTrait() error {
	if body := r.ctx.PostBody(); len(body) > 0 {
		if v, err := wire.Decode(body); err != nil || !wire.Empty(v) { // clients send {} with every PUT
			return invalid("No body should be provided when adding a trait")
		}
	}
	return wire.CheckTrait(r.param(1))
}

func addTrait(r *request) error {
	trait := r.param(1)
	if err := r.checkNewTrait(); err != nil {
		return err
	}
	if err := r.changed(node.SetTraits{Add: trait}); err != nil {
		return err
	}
	r.location("/v1/nodes/" + r.param(0) + "/traits/" + trait)
	return nil
}

func removeTrait(r *request) error { return r.changed(node.SetTraits{Remove: r.param(1)}) }
