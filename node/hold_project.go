// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"

	"ferrite/internal/errcode"
)

// A caller with Meta.Project may not undo the maintenance that other people have set: a technician may rely on it (G3). The holds that
// a conductor sets are no such promise, and ending them is part of an ordinary repair.

// binds reports whether a hold is another person's, for such a caller. One without a project is known only by its author.
func (h Hold) binds(caller Meta) bool {
	own := h.Project == caller.Project || h.Project == "" && h.Author != "" && h.Author == caller.By
	return caller.Project != "" && byPerson(h) && !own
}

// HeldAgainst reports whether the node has such a hold.
func (n *Node) HeldAgainst(caller Meta) bool {
	return caller.Project != "" && slices.ContainsFunc(n.Holds(), func(h Hold) bool { return h.binds(caller) })
}

// HoldsLeftBy is HoldsAfter for a caller.
func (n *Node) HoldsLeftBy(caller Meta, m SetMaintenance) []Hold {
	kept := n.HoldsAfter(m)
	return slices.DeleteFunc(n.Holds(), func(h Hold) bool { return !h.binds(caller) && !slices.Contains(kept, h) })
}

// ReplaceOwnReason is AddHold for Ironic's request, which replaces no hold that binds its caller.
func (n *Node) ReplaceOwnReason(caller Meta, h Hold) {
	h.Kind = HoldOperator
	if n.HeldAgainst(caller) {
		h.Kind = HoldBatch
		n.setHolds(slices.DeleteFunc(n.Holds(), func(other Hold) bool { return byPerson(other) && !other.binds(caller) }))
	}
	n.AddHold(h)
}

// RefusesProject returns the refusal of a request to end a maintenance that would end only holds which bind its caller.
func (n *Node) RefusesProject(caller Meta, m Msg) error {
	only, ends := MaintenanceEnd(m)
	if !ends || !n.HeldAgainst(caller) {
		return nil
	}
	request, all := SetMaintenance{Only: only}, len(n.Holds())
	if len(n.HoldsAfter(request)) == all || len(n.HoldsLeftBy(caller, request)) < all {
		return nil
	}
	return Refuse(m.MsgName(), n, Forbidden, "Node %s stays in maintenance, because the site has set that, and a project ends only "+
		"its own reasons. Ask an operator.", n.UUID).WithCode(errcode.Maintenance)
}

// RefusesStartBy returns the refusal of a request that would start the machine under a hold which binds its caller.
func (n *Node) RefusesStartBy(caller Meta, m Msg) error {
	if !n.HeldAgainst(caller) {
		return nil
	}
	return Refuse(m.MsgName(), n, Conflict, "Node %s is not started, because the site has put it into maintenance, and somebody may be "+
		"working on it. Ask an operator.", n.UUID).WithCode(errcode.Maintenance)
}
