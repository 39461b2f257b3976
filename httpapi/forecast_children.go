// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"slices"

	"ferrite/httpapi/internal/loss"
	"ferrite/node"
)

// children returns the running machines that a request stops besides that of n: the descendants that get their power from it, and those
// on which its steps run. l is its loss. hidden says that there are some which the caller may not see (A2).
func (f forecast) children(n *node.Node, l loss.Loss) (visible []*node.Node, hidden bool) {
	all := l.StoppedChildren(n, f.childrenOf)
	found := len(all)
	visible = slices.DeleteFunc(all, func(child *node.Node) bool { return !f.r.sees(child) })
	return visible, len(visible) < found
}

func (f forecast) childrenOf(parent *node.Node) (children []*node.Node) {
	for _, id := range f.r.s.cfg.Children(parent.UUID) {
		if child, ok := f.r.s.cfg.Store.Node(id); ok && child.ParentNode == parent.UUID {
			children = append(children, child)
		}
	}
	return children
}

// childrenInUse returns the UUIDs of the machines in use among those that the caller may see.
func (f forecast) childrenInUse(n *node.Node) (uuids []string) {
	for _, child := range f.stoppedInUse(n.UUID) {
		if f.r.sees(child) {
			uuids = append(uuids, child.UUID)
		}
	}
	return uuids
}

// stoppedInUse returns the other machines in use that the request to a node stops, also those that the caller may not see. Few nodes have children, so only
// their requests are planned.
func (f forecast) stoppedInUse(uuid string) []*node.Node {
	n := f.find(uuid)
	if n == nil || len(f.r.s.cfg.Children(uuid)) == 0 || f.read() != nil {
		return nil
	}
	l, err := f.of(n)
	if err != nil { // the request is refused
		return nil
	}
	return slices.DeleteFunc(l.StoppedChildren(n, f.childrenOf), func(child *node.Node) bool { return !child.InUse() })
}
