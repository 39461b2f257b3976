// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"ferrite/inventory"
	"ferrite/node"
	"ferrite/persistence"
)

// firmware adds the versions that an outcome reports to its log entry. A failed step counts too: it may have flashed some components.
func (a *nodeActor) firmware(tx *persistence.Tx, o *outcome) {
	if o == nil {
		return
	}
	done, _ := o.msg.(node.Done)
	if done.Learned == nil || len(done.Learned.Firmware) == 0 {
		return
	}
	old, _ := persistence.One[inventory.Firmware](a.f.cfg.Store, a.uuid)
	tx.Put = append(tx.Put, persistence.Put{
		Key:   persistence.Key{Kind: persistence.KindFirmware, ID: a.uuid},
		Value: old.Merge(a.uuid, done.Learned.Firmware, a.f.cfg.Clock().UTC()),
	})
}
