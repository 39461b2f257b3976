// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package obstacle

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/protection"
)

// List is all obstacles of a node. Package client documents the fields.
type List struct {
	Node      string     `json:"node_uuid"`
	Obstacles []Obstacle `json:"obstacles"`
	Omitted   int        `json:"omitted,omitempty"`
}

// List returns all obstacles of a node, the most serious one first.
func (v *Viewer) List(n *node.Node) List {
	facts := v.facts(n)
	if v.May(getLastError, n) { // that field has the note
		facts.Shared = n.Shared
	}
	// What stops nothing is no obstacle: a node's own use, or the maintenance of its child.
	protections := slices.DeleteFunc(protection.Of(&facts, n, gate.All), func(p protection.Protection) bool { return !p.Kind.Binds(p.Via) })
	gate.Sort(protections)

	list := List{Node: n.UUID, Obstacles: []Obstacle{}}
	if len(protections) > 0 {
		list.Obstacles, list.Omitted = v.explainAll(protections, v.usualWork(n))
	}
	for i, o := range list.Obstacles {
		if o.Kind == gate.Maintenance && o.Node == "" {
			list.Obstacles[i].Causes = v.causes(n, n.Holds())
		}
		if o.Kind == gate.KeptOff && o.Node == "" {
			list.Obstacles[i].Causes = v.causes(n, n.Stops())
		}
	}
	if n.CleanUp().NeedsBMC() {
		list.Obstacles = append(list.Obstacles, leftAtBMC(n))
	}
	till, waits := protection.StartWaitsTill(&facts, n)
	if waits {
		list.Obstacles = append(list.Obstacles, lateOff(n, till))
	}
	if n.Intent != nil {
		list.Obstacles = append(list.Obstacles, v.lock(n, waits))
	}
	return list
}

// lateOff describes the wait of a start (S27).
func lateOff(n *node.Node, till time.Time) Obstacle {
	till = till.UTC().Add(time.Second - 1).Truncate(time.Second)
	return Obstacle{
		Kind: LateOff, Title: "start waits for an earlier power-off", Since: n.Intent.Phased, Until: till,
		Reason: "The start waits, because an earlier power-off may still take effect and would undo it.",
		Ends:   "The wait ends by itself, by " + till.Format(time.RFC3339) + ".",
	}
}

// leftAtBMC describes what a failed flow has left to do at the machine. It refuses no request, but whoever works there must know (S18).
func leftAtBMC(n *node.Node) Obstacle {
	c := n.CleanUp()
	o := Obstacle{Kind: CleanUp, Title: "open clean-up", Since: c.Since}
	work, prevention := "eject the virtual CD", "The eject waits while a person has the node in maintenance."
	if c.Has(node.LeftOn) {
		work, prevention = "switch the machine off", "To prevent the power-off, set maintenance."
		o.Command = "ferrite node maintenance on " + cmp.Or(n.Name, n.UUID)
	}
	if c.Has(node.LeftOn) && c.Has(node.LeftCD) {
		work += " and eject its virtual CD"
		prevention += " The eject then waits for the end of the maintenance."
	}
	o.Reason = "An operation has failed, and Ferrite will still " + work + "."
	o.Ends = "That is tried again when the node's own BMC answers. " + prevention
	return o
}

// lock describes the operation that holds a node's lock.
func (v *Viewer) lock(n *node.Node, startWaits bool) Obstacle {
	o := Obstacle{
		Kind: Operation, Title: "operation under way", Since: n.Intent.Since,
		Reason: "An operation holds the node's lock.",
		Ends:   "It ends by itself. Until then, other changes wait or are refused.",
	}
	if v.May(getReservation, n) {
		o.Reason = fmt.Sprintf("The operation %q holds the node's lock on conductor %s.", n.Intent.Verb, n.Reservation())
	}
	if n.BMCBusy() == "" && !startWaits { // nobody is advised to break off a flow that writes firmware, or a wait that a release would not end
		o.Ends += " If it is stuck, release the node: that shows what it would end, and ends it with --allow unknown-state."
		o.Command = "ferrite node release " + cmp.Or(n.Name, n.UUID)
	}
	return o
}
