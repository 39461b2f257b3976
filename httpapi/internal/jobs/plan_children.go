// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"slices"

	"ferrite/httpapi/internal/loss"
	"ferrite/node"
)

// children returns the running machines that a request stops besides that of n: the descendants that get their power from it, and those
// on which its steps run. l is its loss. hidden says that there are some which the caller may not see (A2).
func (w work) children(n *node.Node, l loss.Loss) (visible []*node.Node, hidden bool) {
	all := l.StoppedChildren(n, w.childrenOf)
	found := len(all)
	visible = slices.DeleteFunc(all, func(child *node.Node) bool { return !w.c.Sees(child) })
	return visible, len(visible) < found
}

func (w work) childrenOf(parent *node.Node) (children []*node.Node) {
	for _, id := range w.s.Children(parent.UUID) {
		if child, ok := w.c.Store.Node(id); ok && child.ParentNode == parent.UUID {
			children = append(children, child)
		}
	}
	return children
}

// childrenInUse returns the UUIDs of the machines in use among those that the caller may see.
func (w work) childrenInUse(n *node.Node) (uuids []string) {
	for _, child := range w.stoppedInUse(n.UUID) {
		if w.c.Sees(child) {
			uuids = append(uuids, child.UUID)
		}
	}
	return uuids
}

// stoppedInUse returns the other machines in use that the request to a node stops, also those that the caller may not see. Few nodes have children, so only
// their requests are planned.
func (w work) stoppedInUse(uuid string) []*node.Node {
	n := w.find(uuid)
	if n == nil || len(w.s.Children(uuid)) == 0 || w.read() != nil {
		return nil
	}
	l, err := w.of(n)
	if err != nil { // the request is refused
		return nil
	}
	return slices.DeleteFunc(l.StoppedChildren(n, w.childrenOf), func(child *node.Node) bool { return !child.InUse() })
}
