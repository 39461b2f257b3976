// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package family

import (
	"fmt"

	"ferrite/node"
)

// SparesInUse says why n must not be switched off or rebooted: that would stop a machine that another node has enrolled as in use.
// "" = it would not. sharers are the other nodes of n's machine.
func (x *Index) SparesInUse(n *node.Node, sharers []string) string {
	if child := x.fedInUse(n); child != "" {
		why := fmt.Sprintf("Node %s was in use when it was enrolled: switch it off first, or unset its retired if it is free", child)
		return "a child has its power from this node. " + x.Redact(n, child, why, keepsPower)
	}
	if n.EnrolledInUse() { // the request has named the machine in use itself
		return ""
	}
	for _, id := range sharers {
		other, ok := x.store.Node(id)
		if !ok || !other.AwaitsAdoption() {
			continue
		}
		if hasSay := other.LoggedIn() || other.PlacedOwner == "" || other.PlacedOwner == n.PlacedOwner; hasSay { // A6
			why := fmt.Sprintf("Node %s was in use when it was enrolled: delete one of the two nodes, or unset its retired if it is free", id)
			return "another node has the same machine. " + x.Redact(n, id, why, keepsPower)
		}
	}
	return ""
}

// fedInUse returns a descendant that n feeds, that awaits adoption and that is not known to be off; "" = there is none.
func (x *Index) fedInUse(n *node.Node) string {
	for _, id := range x.Children(n.UUID) {
		c, ok := x.store.Node(id)
		fed := ok && c.Fed() && c.ParentNode == n.UUID
		if !fed || x.inCycle(c) {
			continue
		}
		if c.AwaitsAdoption() && c.PowerState != node.PowerOff {
			return id
		}
		if below := x.fedInUse(c); below != "" {
			return below
		}
	}
	return ""
}
