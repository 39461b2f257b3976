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
	all := l.StoppedChildren(n, func(parent *node.Node) (children []*node.Node) {
		for _, id := range f.r.s.cfg.Children(parent.UUID) {
			if child, ok := f.r.s.cfg.Reader.Node(id); ok && child.ParentNode == parent.UUID {
				children = append(children, child)
			}
		}
		return children
	})
	found := len(all)
	visible = slices.DeleteFunc(all, func(child *node.Node) bool { return !f.r.sees(child) })
	return visible, len(visible) < found
}

// childrenInUse returns the UUIDs of the machines in use among those. Few nodes have children, so only their requests are planned.
func (f forecast) childrenInUse(n *node.Node) (uuids []string) {
	if len(f.r.s.cfg.Children(n.UUID)) == 0 || f.read() != nil {
		return nil
	}
	l, err := f.of(n)
	if err != nil { // the request is refused
		return nil
	}
	children, _ := f.children(n, l)
	for _, child := range children {
		if child.InUse() {
			uuids = append(uuids, child.UUID)
		}
	}
	return uuids
}
