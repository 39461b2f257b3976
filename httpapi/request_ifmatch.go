// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// checkIfMatch compares If-Match with the record that a write targets. This check only refuses early. The version then travels with the
// request, and the writer checks it again in the step that it commits.
func (r *request) checkIfMatch() error {
	if r.ctx.IsGet() {
		return nil
	}
	header := r.ctx.Request.Header.Peek("If-Match")
	if len(r.ctx.Request.Header.PeekAll("If-Match")) == 0 || string(header) == "*" {
		return nil
	}
	if len(header) == 0 { // often an unset shell variable
		return refuse(node.PreconditionFailed, "If-Match is empty: wanted an ETag or *.")
	}
	target := r.route.versioned()
	if target == nil {
		return refuse(node.PreconditionFailed, "%s has no version that If-Match could name: send the request without that header.", r.route.name())
	}
	title, now, err := target(r)
	if err != nil {
		return err
	}
	if tag := versionTag(now.Version); !r.hasTag("If-Match", tag, false) {
		return refuse(node.PreconditionFailed, "%s %s is at version %s, wanted %s (If-Match).", title, now.UUID, tag, wire.Shown(string(header)))
	}
	r.precondition = now
	return nil
}

// forwardedPrecondition is the precondition that the writer must check; a PATCH names its version itself.
func (r *request) forwardedPrecondition() node.Precondition {
	if r.route != nil && r.route.method == patch {
		return node.Precondition{}
	}
	return r.precondition
}

// versionFunc finds the record that a route writes: its title for error texts, and its current version.
type versionFunc func(r *request) (title string, now node.Precondition, err error)

// versioned returns the versionFunc of a route; nil = it takes no If-Match.
func (t *route) versioned() versionFunc {
	if t.target == nil && strings.Contains(t.path, "/nodes/{node}") {
		return nodeVersion
	}
	return t.target
}

func nodeVersion(r *request) (string, node.Precondition, error) {
	n, err := r.theNode()
	if err != nil {
		return "", node.Precondition{}, err
	}
	r.params[0] = n.UUID // the handler must find the same node, even if the name moves meanwhile
	return "Node", node.Precondition{Kind: uint8(persistence.KindNode), UUID: n.UUID, Version: n.Outer}, nil
}

// target is the versionFunc of routes whose first parameter names a record of this kind.
func (k *resource[T]) target(r *request) (string, node.Precondition, error) {
	x, err := k.one(r, r.param(0))
	if err != nil {
		return "", node.Precondition{}, err
	}
	now := k.version(x)
	r.params[0] = now.UUID
	return k.rules.Title, now, nil
}

func (k *resource[T]) version(x *T) node.Precondition {
	h := k.rules.Head(x)
	return node.Precondition{Kind: uint8(persistence.KindOf[T]()), UUID: *h.UUID, Version: uint64(*h.Rev)}
}

func nodeAllocationVersion(r *request) (string, node.Precondition, error) {
	x, err := r.allocationOfNode()
	if err != nil {
		return "", node.Precondition{}, err
	}
	return allocations.rules.Title, allocations.version(x), nil
}
