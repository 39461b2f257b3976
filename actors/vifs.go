// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"ferrite/inventory"
	"ferrite/node"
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
		if err := a.detach(tx, env, d.At, d.Change); err != nil {
			a.f.cfg.Logger.Error("a virtual interface stays attached", "node", a.uuid, "vif", d.VIF, "error", err)
		}
	}
}

func (a *nodeActor) detach(tx *persistence.Tx, env node.Env, at inventory.Around, change inventory.Change) error {
	key := persistence.Key{Kind: persistence.KindFor(change.Kind()), ID: change.UUID()}
	old, _ := a.f.cfg.Store.Get(key)
	d, err := change.Step(env, at, old.Value)
	if err != nil {
		return err
	}
	tx.If = append(tx.If, persistence.Cond{Key: key, Rev: old.Rev})
	addOutcome(tx, key, d)
	return nil
}
