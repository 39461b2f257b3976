// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"errors"
	"fmt"
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// around returns the node context that the inventory rules need.
func (a *nodeActor) around() inventory.Around {
	return inventory.Around{Node: a.n, Ports: persistence.Of[inventory.Port](a.f.cfg.Store, a.uuid), Groups: persistence.Of[inventory.Portgroup](a.f.cfg.Store, a.uuid)}
}

// vifs takes all virtual interfaces off the node in the entry that ends the work for its instance, as Ironic does: the next instance brings its own.
func (a *nodeActor) vifs(tx *persistence.Tx, next *node.Node) {
	if a.n == nil || a.n.ProvisionState != node.Deleting || next.ProvisionState == node.Deleting || next.ProvisionState == node.ErrorState {
		return
	}
	at := a.around()
	env := node.Env{Now: a.f.cfg.Clock().UTC(), Self: a.f.cfg.Self}
	open := *next
	open.Intent = nil // the open operation itself detaches them
	at.Node = &open
	for _, d := range inventory.DetachAll(at) {
		if err := a.addChange(tx, env, d.At, d.Change); err != nil {
			a.f.cfg.Logger.Error("a virtual interface stays attached", "node", a.uuid, "vif", d.VIF, "error", err)
		}
	}
}

// addChange adds a change of one of the node's resources to the entry of an outcome, unless it is refused.
func (a *nodeActor) addChange(tx *persistence.Tx, env node.Env, at inventory.Around, change inventory.Change) error {
	key := persistence.Key{Kind: persistence.KindFor(change.Kind()), ID: change.UUID()}
	old, _ := a.f.cfg.Store.Get(key)
	d, err := change.Step(env, at, old.Value)
	if err != nil {
		return err
	}
	for _, unique := range d.Unique {
		if holder, held := a.f.cfg.Store.Holder(unique); held && holder != key {
			return change.Refusal(change.MsgName(), unique)
		}
	}
	tx.If, tx.Events = append(tx.If, persistence.Cond{Key: key, Rev: old.Rev}), append(tx.Events, a.events(d.Notices)...)
	addOutcome(tx, key, d)
	return nil
}

// checkVIFSender refuses a request from a conductor that disagrees about Neutron. Either nobody has checked the caller's access to the
// Neutron port, or this conductor cannot bind it.
func (a *nodeActor) checkVIFSender(m node.Msg, binds bool) error {
	agree := true
	switch m.(type) {
	case inventory.AttachVIF:
		agree = !binds
	case inventory.AttachNeutronVIF, inventory.DetachNeutronVIF:
		agree = binds
	}
	if agree {
		return nil
	}
	return &node.Error{Op: m.MsgName(), Node: a.uuid, Kind: node.Unavailable, Text: fmt.Sprintf(
		"Node %s belongs to conductor %s, and only one of it and the conductor that got the request uses Neutron for this node. Give all conductors the same section [neutron].",
		a.uuid, a.f.cfg.Self.Name)}
}

// beginVIF commits the intent of a VIF operation together with write, the entry of the request's change. A detach makes its change
// only when Neutron has confirmed it.
func (a *nodeActor) beginVIF(c actor.Context, q *call, op node.ChangeVIF, change inventory.Change, write persistence.Tx) {
	d, err := a.step(q.meta, op)
	if err == nil && a.f.cfg.PartsDiffer != nil {
		err = a.f.cfg.PartsDiffer(a.n)
	}
	if err != nil {
		q.answer(nil, err)
		return
	}
	p, tx := &pending{d: d, c: q, thing: change}, a.tx(d)
	a.recordTimeline(&tx, p)
	if op.Verb != node.VerbDetachVIF && op.Args[node.VIFRepeated] != true {
		tx.If, tx.Put, tx.Events = append(tx.If, write.If...), append(tx.Put, write.Put...), append(tx.Events, write.Events...)
	}
	if op.Verb == node.VerbUpdateVIF {
		q.shows = &persistence.Key{Kind: persistence.KindFor(change.Kind()), ID: change.UUID()}
	}
	a.propose(c, p, tx)
}

// editVIF adds what the outcome of a VIF operation does to a port or port group.
func (a *nodeActor) editVIF(tx *persistence.Tx, d node.Decision) {
	if d.VIF == nil {
		return
	}
	at := a.around()
	at.Node = d.Node.Clone()
	at.Node.Intent = nil // the operation itself holds the lock
	change, err := inventory.EditVIF(at, *d.VIF)
	if err == nil {
		meta := node.Meta{RequestID: a.n.Intent.Request, Requester: a.n.Intent.Requester}
		err = a.addChange(tx, node.Env{Now: a.f.cfg.Clock().UTC(), Self: a.f.cfg.Self, Meta: meta}, at, change)
	}
	if err != nil {
		a.f.cfg.Logger.Error("the record of a virtual interface could not be set back", "node", a.uuid, "vif", d.VIF.VIF, "error", err)
	}
}

// checkVIFFree refuses to attach a VIF that another node has. It runs after the commit of the attachment, so of two concurrent requests
// the later one sees the other. Neutron cannot answer this, because a VIF stays unbound until its node is deployed.
func (f *Fleet) checkVIFFree(n *node.Node, st node.StepSpec) error {
	if st.Step != node.StepAttachVIF {
		return nil
	}
	vif, _ := st.Args[node.VIFID].(string)
	if !slices.ContainsFunc(f.cfg.Store.NodesWithVIF(vif), func(uuid string) bool { return uuid != n.UUID }) {
		return nil
	}
	return errors.New("it is attached to another node; detach it there first")
}
