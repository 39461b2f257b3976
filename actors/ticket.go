// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"slices"

	"ferrite/inventory"
	"ferrite/node"
	"ferrite/persistence"
)

// redeem makes the commit of a request depend on its ticket, and uses the ticket up in the same log entry (J1).
func redeem(tx *persistence.Tx, q *call) {
	if q == nil || q.meta.Ticket.ID == "" {
		return
	}
	key := persistence.Key{Kind: persistence.KindJobItem, ID: q.meta.Ticket.ID}
	tx.If = append(tx.If, persistence.Cond{Key: key, Rev: q.meta.Ticket.Rev})
	// The job watches the log and must see the ticket before the node.
	tx.Put = slices.Insert(tx.Put, 0, persistence.Put{Key: key, Value: &inventory.JobItem{State: inventory.ItemAccepted}})
}

func (a *nodeActor) ticketUsed(m node.Msg) error {
	return &node.Error{Op: m.MsgName(), Node: a.uuid, Kind: node.Conflict, Text: "the bulk job has already sent or withdrawn this request"}
}
