// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"
	"strings"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// theNode resolves the node in the request's path.
func (r *request) theNode() (*node.Node, error) { return r.served(r.findNode(r.param(0))) }

// withNode finds the node that the path names before its handler runs.
func withNode(handle func(*request, *node.Node) error) func(*request) error {
	return func(r *request) error {
		n, err := r.theNode()
		if err != nil {
			return err
		}
		return handle(r, n)
	}
}

// served refuses a node that no conductor manages where Ironic would ask its conductor, even if the record has the answer (spec power.md
// section 1 row 2).
func (r *request) served(n *node.Node, err error) (*node.Node, error) {
	if err == nil { // the node may come from the query, or have changed since authorize
		err = r.require(r.route.rule, targetOf(n))
	}
	if err == nil && r.route.asks {
		err = r.s.cfg.Members.Served(n)
	}
	return n, err
}

// findNode resolves a UUID or, from 1.5 on and below /v1/x always, a name. Below 1.91 a .json at the end of a request with a version number is
// left out first (spec api.md section 1).
func (r *request) findNode(ident string) (*node.Node, error) {
	if !wire.IsUUID(ident) && !wire.IsName(ident) {
		return nil, routing(http.StatusBadRequest, "Expected UUID or name but received "+ident+".")
	}
	if stem, ok := r.jsonStem(ident); ok {
		if n := r.lookupNode(stem); n != nil {
			return n, nil
		}
	}
	if n := r.lookupNode(ident); n != nil {
		return n, nil
	}
	return nil, r.noSuchNode(node.NotFound, ident)
}

// noSuchNode is the refusal of an ident that lookupNode has not found. It does not show whether the name exists (A2).
func (r *request) noSuchNode(kind node.Kind, ident string) error {
	err := refuse(kind, "Node %s could not be found.", ident)
	if stem, _ := r.jsonStem(ident); !wire.IsUUID(stem) && !r.knowsNames() {
		return errcode.Mark(errcode.NameNeedsVersion, err)
	}
	return err
}

func (r *request) knowsNames() bool { return r.minor() >= 5 || r.ownPath() }

// jsonStem removes a ".json" suffix in the microversions that ignore one.
func (r *request) jsonStem(segment string) (string, bool) {
	stem, ok := strings.CutSuffix(segment, ".json")
	return stem, ok && r.version.Number && r.minor() < 91
}

func (r *request) lookupNode(ident string) *node.Node {
	if !r.knowsNames() && !wire.IsUUID(ident) {
		return nil
	}
	n := r.s.site.Lookup(r.who, ident)
	if n != nil {
		r.node = n.UUID
	}
	return n
}

// ownPath reports whether the path is one of our own (P6), which no microversion changes.
func (r *request) ownPath() bool { return r.route != nil && strings.HasPrefix(r.route.path, "/x/") }

// referenced resolves a node that a body names: a missing one is 400, not 404.
func (r *request) referenced(ident string) (*node.Node, error) {
	if n := r.lookupNode(ident); n != nil {
		return n, nil
	}
	return nil, r.noSuchNode(node.Invalid, ident)
}

// missingIdentRoutes answer PATCH and DELETE of a whole collection: they report that the argument ident is missing.
func missingIdentRoutes(path, rulePrefix, ident string) []route {
	handle, doc := func(*request) error { return invalid("Missing mandatory parameter: %s", ident) }, openapi.Operation{Unlisted: true}
	return []route{
		{method: patch, path: path, rule: policy.Must(rulePrefix + ":update"), handle: handle, local: true, doc: doc},
		{method: del, path: path, rule: policy.Must(rulePrefix + ":delete"), handle: handle, local: true, doc: doc},
	}
}

// resolve replaces the references in x with UUIDs. A missing target is 400, not 404.
func resolve[T any](r *request, t *wire.Table[T], x *T) error {
	for i := range t.Fields {
		ref := t.Fields[i].Refers
		if ref == nil || *ref.At(x) == "" {
			continue
		}
		uuid, err := r.named(ref.To, *ref.At(x))
		if err != nil {
			return err
		}
		*ref.At(x) = uuid
	}
	return nil
}

// named returns the UUID of a referenced resource.
func (r *request) named(to wire.Target, ident string) (string, error) {
	found := ""
	switch to {
	case wire.ToNode:
		if n := r.lookupNode(ident); n != nil {
			found = n.UUID
		}
	default: // only nodes refer to chassis
		if g, ok := persistence.One[inventory.Portgroup](r.s.cfg.Store, strings.ToLower(ident)); ok && r.visible(g) {
			found = g.UUID
		}
	}
	if found == "" {
		return "", invalid("%s %s could not be found.", to, ident)
	}
	return found, nil
}
