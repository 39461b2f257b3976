// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"strings"

	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/policy"
	"ferrite/node"
)

// authorize applies the route's rule before the handler runs (A1). With a node in the path it checks that node. Otherwise it
// checks that the caller could act on a resource of its own project, and the lookup of the resource checks the rest.
func (r *request) authorize() error {
	rule := r.s.rules.Of(r.route.rule)
	if !r.who.System && strings.Contains(r.route.path, "/nodes/{node}") {
		n, err := r.findNode(r.param(0))
		if err != nil {
			return err
		}
		return r.require(rule, targetOf(n))
	}
	if !rule.Allows(r.who, policy.Target{Owner: r.who.Project}) {
		return denied(rule, r.who.String())
	}
	return nil
}

// require returns a 403 unless the rule allows the caller to act on t.
func (r *request) require(rule *policy.Rule, t policy.Target) error {
	if rule.Allows(r.who, t) {
		return nil
	}
	return denied(rule, r.who.Position(t))
}

// nodeTarget returns the target of a node by its UUID. A deleted node belongs to no project.
func nodeTarget(store Reader, uuid string) policy.Target {
	if n, ok := store.Node(uuid); ok {
		return targetOf(n)
	}
	return policy.Target{}
}

var getNode = policy.Must("node:get")

// sees reports whether a node exists for the caller (A2).
func (r *request) sees(n *node.Node) bool { return getNode.Allows(r.who, targetOf(n)) }

func targetOf(n *node.Node) policy.Target { return ops.TargetOf(n) }

func denied(rule *policy.Rule, found string) error { return ops.Denied(rule, found) }
