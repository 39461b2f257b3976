// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import "ferrite/node"

// Feeders are the UUIDs of the nodes from which a running machine in use has its power. A job needs confirm_active for them (J6).
type Feeders map[string]bool

// FeedersOf finds them among the ancestors of some nodes.
func FeedersOf(children []*node.Node, find func(uuid string) (*node.Node, bool)) Feeders {
	feeders := Feeders{}
	for _, n := range children {
		if !n.InUse() || n.PowerState == node.PowerOff {
			continue
		}
		for n != nil && n.Fed() && !feeders[n.ParentNode] { // parents may form a cycle
			feeders[n.ParentNode] = true
			n, _ = find(n.ParentNode)
		}
	}
	return feeders
}
