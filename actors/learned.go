// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"slices"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// recordLearned adds a step's findings that are stored outside the node's record to the log entry of its outcome.
func (a *nodeActor) recordLearned(tx *persistence.Tx, o *outcome) {
	if o == nil {
		return
	}
	done, _ := o.msg.(node.Done)
	if done.Learned == nil {
		return
	}
	if edits, ok := done.Learned.Edits.(*inventory.Edits); ok {
		a.recordEdits(tx, edits)
	}
	if done.Err == "" {
		a.recordBIOS(tx, done.Learned)
	}
}

// recordBIOS adds the BIOS settings of a reading, if it has them.
func (a *nodeActor) recordBIOS(tx *persistence.Tx, l *node.Learned) {
	if l.BIOS == nil {
		return
	}
	old, _ := persistence.One[inventory.BIOS](a.f.cfg.Store, a.uuid)
	bios := old.Learnt(a.uuid, l.BIOS, a.f.cfg.Clock().UTC())
	if len(l.PendingBIOS) > 0 {
		bios.Pending = l.PendingBIOS
	}
	tx.Put = append(tx.Put, persistence.Put{Key: persistence.Key{Kind: persistence.KindBIOS, ID: a.uuid}, Value: bios})
}

// recordEdits adds a step's changes to the node's ports, port groups and volume targets (S2). The entry may already write some of them.
func (a *nodeActor) recordEdits(tx *persistence.Tx, e *inventory.Edits) {
	now, puts, deleted := a.f.cfg.Clock().UTC(), map[persistence.Key]int{}, map[persistence.Key]bool{}
	for i, p := range tx.Put {
		puts[p.Key] = i
	}
	for _, key := range tx.Del {
		deleted[key] = true
	}
	for _, kind := range []persistence.Kind{persistence.KindPort, persistence.KindOf[inventory.Portgroup](), persistence.KindOf[inventory.VolumeTarget]()} {
		for _, old := range a.f.cfg.Store.Owned(kind, a.uuid) {
			unchanged := persistence.Cond{Key: old.Key, Rev: old.Rev}
			_, target := old.Value.(*inventory.VolumeTarget)
			switch i, written := puts[old.Key]; {
			case deleted[old.Key]:
			case written:
				if next, _ := e.Apply(tx.Put[i].Value, now); next != nil {
					tx.Put[i].Value = next
				}
			case target && slices.Contains(e.DeleteTargets, old.Key.ID):
				tx.If, tx.Del = append(tx.If, unchanged), append(tx.Del, old.Key)
			default:
				if next, unique := e.Apply(old.Value, now); next != nil {
					tx.If, tx.Put = append(tx.If, unchanged), append(tx.Put, persistence.Put{Key: old.Key, Value: next, Uniq: unique})
				}
			}
		}
	}
}
