// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"github.com/asynkron/protoactor-go/actor"
	"github.com/google/uuid"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// thing steps a request about something that belongs to this node: the node's owner writes it (S2). The node's revision is a condition, so that
// a lost owner cannot write it either.
func (a *nodeActor) thing(c actor.Context, q *call, m inventory.Belongs) {
	if a.n == nil {
		q.answer(nil, errNotFound(m, a.uuid))
		return
	}
	if a.requests.reading != nil && !node.HandlingOf(m).Free {
		a.wait(c, q, node.Decision{}, a.busyReading())
		return
	}
	binds := a.f.skills.Of(a.n, "network").BindsVIFs()
	if err := a.checkVIFSender(m, binds); err != nil {
		q.answer(nil, err)
		return
	}
	at := a.around()
	change, err := m.Change(at)
	if isLocked(err) {
		a.wait(c, q, node.Decision{}, err)
		return
	}
	if err != nil {
		q.answer(nil, err)
		return
	}
	key := keyOf(change)
	old, _ := a.f.cfg.Store.Get(key)
	env := node.Env{Now: a.f.cfg.Clock().UTC(), Self: a.f.cfg.Self, ID: uuid.NewString(), Meta: q.meta, Policy: a.f.policy()}
	d, err := change.Step(env, at, old.Value)
	if isLocked(err) {
		a.wait(c, q, node.Decision{Notices: d.Notices}, err)
		return
	}
	if err != nil {
		a.refused(q, node.Decision{Notices: d.Notices})
		q.answer(nil, err)
		return
	}
	if err := a.checkCount(old, key.Kind, d); err != nil {
		q.answer(nil, err)
		return
	}
	tx := persistence.Tx{
		If:     []persistence.Cond{{Key: persistence.Key{Kind: persistence.KindNode, ID: a.uuid}, Rev: a.n.Rev}, {Key: key, Rev: old.Rev}},
		Events: a.events(d.Notices),
	}
	addOutcome(&tx, key, d)
	if binds {
		if op, needed := inventory.VIFOperation(m, at, old.Value, d.Next); needed {
			a.beginVIF(c, q, op, change, tx)
			return
		}
	}
	reply := d.Next
	if d.Delete {
		reply = nil
	}
	a.propose(c, &pending{d: node.Decision{Notices: d.Notices, Reply: reply}, c: q, thing: change}, tx)
}

// checkCount refuses to create a resource on a node that has as many as it may, or to move one there.
func (a *nodeActor) checkCount(old persistence.Record, kind persistence.Kind, d inventory.Outcome) error {
	info := kind.Info()
	owner := info.Owner(d.Next)
	if old.Value != nil && info.Owner(old.Value) == owner {
		return nil
	}
	return inventory.CheckCount(info.Name, owner, len(a.f.cfg.Store.Owned(kind, owner))+1)
}

// addOutcome adds the write or deletion of a record to tx, with the ports that change along with it.
func addOutcome(tx *persistence.Tx, key persistence.Key, d inventory.Outcome) {
	if d.Delete {
		tx.Del = append(tx.Del, key)
	} else {
		tx.Put = append(tx.Put, persistence.Put{Key: key, Value: d.Next, Uniq: d.Unique})
	}
	for _, p := range d.Ports {
		key := persistence.Key{Kind: persistence.KindPort, ID: p.UUID}
		tx.If = append(tx.If, persistence.Cond{Key: key, Rev: p.Rev})
		tx.Put = append(tx.Put, persistence.Put{Key: key, Value: p, Uniq: inventory.PortRules.Unique(p)})
	}
}
