// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"math/rand/v2"
	"slices"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// checkPrecondition runs before every step of a request, so also after it has waited for a lock or lost a commit.
func (a *nodeActor) checkPrecondition(q *call) error {
	if err := persistence.RefuseRepeat(a.f.cfg.Store, q.meta.Receipt); err != nil {
		return err
	}

	want := q.meta.If
	if want.UUID == "" {
		return nil
	}
	if key := preconditionKey(want); key.Kind != persistence.KindNode {
		r, _ := a.f.cfg.Store.Get(key)
		return want.Check(q.msg.MsgName(), uint64(r.Rev))
	}
	a.reload() // the client may have read a write of the previous owner that has not reached this actor yet
	if a.n == nil {
		return errNotFound(q.msg, a.uuid)
	}
	return want.Check(q.msg.MsgName(), a.n.Outer)
}

// addPrecondition lets the log enforce a precondition on a record that other conductors may write too, such as an allocation.
// The node's own revision is a condition of every entry already.
func addPrecondition(tx *persistence.Tx, want node.Precondition) {
	if key := preconditionKey(want); want.UUID != "" && key.Kind != persistence.KindNode {
		tx.If = append(tx.If, persistence.Cond{Key: key, Rev: node.Rev(want.Version)})
	}
}

func preconditionKey(p node.Precondition) persistence.Key {
	return persistence.Key{Kind: persistence.Kind(p.Kind), ID: p.UUID}
}

// firstVersion is the version of a new node. It is random, so that the ETag of an earlier node with the same name or UUID does not match.
func firstVersion() uint64 { return 1 + rand.Uint64N(1<<48) }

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
