// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"github.com/asynkron/protoactor-go/actor"

	"ferrite/node"
	"ferrite/persistence"
)

// After a recovery, a node's first write must be the one that ends its open work (L6). Any other would make the old record look current.

// outdated reports whether nobody has written a node since the log was recovered from one conductor's copy.
func (f *Fleet) outdated(n *node.Node) bool {
	recovery, _ := f.cfg.Store.Get(persistence.RecoveryKey)
	return n != nil && n.Rev < recovery.Rev && n.Quarantined == ""
}

// recoverBefore puts a request to an outdated node behind that write, or refuses it while the write is being retried.
func (a *nodeActor) recoverBefore(c actor.Context, q *call) {
	if a.recovering {
		q.answer(nil, &node.Error{Op: q.msg.MsgName(), Node: a.uuid, Kind: node.Unavailable, Text: "the node has not been taken over since the recovery: try again"})
		return
	}
	a.queue = append([]any{q}, a.queue...)
	a.outcome(c, &outcome{msg: node.Activated{}})
}

// recoverInstead drops a reading of an outdated node, which will be repeated, and reports whether it did.
func (a *nodeActor) recoverInstead(c actor.Context, o *outcome) bool {
	if !a.f.outdated(a.n) {
		return false
	}
	if _, activated := o.msg.(node.Activated); activated {
		a.recovering = true
		return false
	}
	a.f.settled(o)
	if !a.recovering {
		a.outcome(c, &outcome{msg: node.Activated{}})
	}
	return true
}
