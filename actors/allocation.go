// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// allocation adds the allocation's change to the node's log entry: the allocation gets the node, or ends when it loses it. next is nil
// when the node is deleted.
func (a *nodeActor) allocation(tx *persistence.Tx, next *node.Node) {
	was, now := "", ""
	if a.n != nil {
		was = a.n.AllocationUUID
	}
	if next != nil {
		now = next.AllocationUUID
	}
	if was == now {
		return
	}
	if old, ok := persistence.One[inventory.Allocation](a.f.cfg.Store, was); ok {
		env := node.Env{Now: a.f.cfg.Clock().UTC(), Self: a.f.cfg.Self}
		d, err := inventory.AllocationRules.Step(env, inventory.Around{Node: a.n}, old, inventory.Delete[inventory.Allocation]{UUID: was})
		if err == nil {
			tx.Del = append(tx.Del, persistence.Key{Kind: persistence.KindAllocation, ID: was})
			tx.Events = append(tx.Events, a.events(d.Notices)...)
		}
	}
	if now == "" {
		return
	}
	key := persistence.Key{Kind: persistence.KindAllocation, ID: now}
	x, ok := persistence.One[inventory.Allocation](a.f.cfg.Store, now)
	if !ok { // it was deleted meanwhile: the condition cannot hold, and the next try finds that out
		tx.If = append(tx.If, persistence.Cond{Key: key, Rev: 1})
		return
	}
	given := x.Given(a.uuid, a.f.cfg.Clock().UTC())
	tx.If = append(tx.If, persistence.Cond{Key: key, Rev: x.Rev})
	tx.Put = append(tx.Put, persistence.Put{Key: key, Value: given, Uniq: inventory.AllocationRules.Unique(given)})
}

// unallocated refuses a request to give the node to an allocation that is not there, or has a node.
func (a *nodeActor) unallocated(m node.Msg) error {
	q, ok := m.(node.Allocate)
	if !ok {
		return nil
	}
	if x, ok := persistence.One[inventory.Allocation](a.f.cfg.Store, q.Allocation); !ok || x.State != inventory.Allocating {
		return &node.Error{Op: q.MsgName(), Node: a.uuid, Kind: node.NotFound, Text: "Allocation " + q.Allocation + " does not want a node any more."}
	}
	return nil
}
