// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"ferrite/inventory"
	"ferrite/node"
	"ferrite/persistence"
)

// learnt adds a step's findings that are stored outside the node's record to the log entry of its outcome.
func (a *nodeActor) learnt(tx *persistence.Tx, o *outcome) {
	if o == nil {
		return
	}
	done, _ := o.msg.(node.Done)
	if done.Err != "" || done.Learned == nil || done.Learned.BIOS == nil {
		return
	}
	old, _ := persistence.One[inventory.BIOS](a.f.cfg.Store, a.uuid)
	tx.Put = append(tx.Put, persistence.Put{
		Key:   persistence.Key{Kind: persistence.KindBIOS, ID: a.uuid},
		Value: old.Learnt(a.uuid, done.Learned.BIOS, a.f.cfg.Clock().UTC()),
	})
}
