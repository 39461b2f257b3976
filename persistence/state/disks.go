// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"ferrite/internal/jsonvalue"
	"ferrite/inventory"
	"ferrite/persistence"
)

// StoredDisks implements persistence.DiskReader.
func (r *Replica) StoredDisks(nodeUUID string) (disks []any, ok bool) {
	k := persistence.Key{Kind: persistence.KindInventory, ID: nodeUUID}
	v, done, err := r.View()
	if err != nil {
		return nil, false
	}
	defer done()
	data, err := v.Get(RecordKey(k))
	if err != nil || data == nil {
		return nil, false
	}
	c, body, err := DecodeRecord(k, data)
	if err != nil || r.fill(c, body, nil) != nil {
		return nil, false
	}
	h := c.Value.(*inventory.Hardware)
	found := h.Inventory["disks"]
	if h.Parts != nil {
		err = decodeLarge(v, h.Parts[0], func(plain []byte) (err error) {
			found, err = jsonvalue.Member(plain, "Inventory", "disks")
			return err
		})
	}
	disks, _ = found.([]any)
	return disks, err == nil
}
