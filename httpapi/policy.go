// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"strings"

	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/persistence"
)

// authorize applies the route's rule before the handler runs (A1). With a node in the path it checks that node. Otherwise it
// checks that the caller could act on some resource, and the lookup of the resource checks the rest.
func (r *request) authorize() error {
	if ops.NodeMatters(r.who) && strings.Contains(r.route.path, "/nodes/{node}") {
		n, err := r.findNode(r.param(0))
		if err != nil {
			return err
		}
		return r.require(r.route.rule, targetOf(n))
	}
	return r.requireSome(r.route.rule)
}

// require returns a 403 unless the rule allows the caller to act on t.
func (r *request) require(rule *policy.Rule, t policy.Target) error {
	return ops.Caller{Who: r.who}.Require(rule, t)
}

// requireSome returns a 403 if the rule allows the caller to act on nothing.
func (r *request) requireSome(rule *policy.Rule) error {
	return ops.Caller{Who: r.who}.RequireSome(rule)
}

// nodeTarget returns the target of a node by its UUID. A deleted node belongs to no project.
func nodeTarget(store persistence.Store, uuid string) policy.Target {
	if n, ok := store.Node(uuid); ok {
		return targetOf(n)
	}
	return policy.Target{}
}

var (
	getNode  = policy.Must("node:get")
	listNode = policy.Must("node:list")
)

// sees reports whether a node exists for the caller (A2).
func (r *request) sees(n *node.Node) bool { return getNode.Allows(r.who, targetOf(n)) }

func targetOf(n *node.Node) policy.Target { return ops.TargetOf(n) }
