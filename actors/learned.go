// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"ferrite/inventory"
	"ferrite/node"
	"ferrite/persistence"
)

// recordLearned adds a step's findings that are stored outside the node's record to the log entry of its outcome. Firmware versions count
// after a failed step too, because it may have flashed some components.
func (a *nodeActor) recordLearned(tx *persistence.Tx, o *outcome) {
	if o == nil {
		return
	}
	done, _ := o.msg.(node.Done)
	if done.Learned == nil {
		return
	}
	put := func(kind persistence.Kind, value any) {
		tx.Put = append(tx.Put, persistence.Put{Key: persistence.Key{Kind: kind, ID: a.uuid}, Value: value})
	}
	if done.Err == "" && done.Learned.BIOS != nil {
		old, _ := persistence.One[inventory.BIOS](a.f.cfg.Store, a.uuid)
		put(persistence.KindBIOS, old.Learnt(a.uuid, done.Learned.BIOS, a.f.cfg.Clock().UTC()))
	}
	if len(done.Learned.Firmware) > 0 {
		old, _ := persistence.One[inventory.Firmware](a.f.cfg.Store, a.uuid)
		put(persistence.KindFirmware, old.Merge(a.uuid, done.Learned.Firmware, a.f.cfg.Clock().UTC()))
	}
}
