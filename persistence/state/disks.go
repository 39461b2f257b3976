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
	v, done, err := r.View()
	if err != nil {
		return nil, false
	}
	defer done()
	h, ok := r.unjoined(v, persistence.Key{Kind: persistence.KindInventory, ID: nodeUUID}).(*inventory.Hardware)
	if !ok {
		return nil, false
	}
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

// StoredMembers implements persistence.DiskReader.
func (r *Replica) StoredMembers(nodeUUID string, names ...string) *inventory.Hardware {
	h, ok := r.quickMembers(nodeUUID, names)
	if !ok { // Get also reports what is damaged
		h, _ = persistence.One[inventory.Hardware](r, nodeUUID)
	}
	return h
}

func (r *Replica) quickMembers(nodeUUID string, names []string) (_ *inventory.Hardware, ok bool) {
	v, done, err := r.View()
	if err != nil {
		return nil, false
	}
	defer done()
	h, ok := r.unjoined(v, persistence.Key{Kind: persistence.KindInventory, ID: nodeUUID}).(*inventory.Hardware)
	if !ok || h.Parts == nil {
		return h, ok
	}
	err = decodeLarge(v, h.Parts[0], func(plain []byte) (err error) {
		h.Inventory, err = jsonvalue.Members(plain, "Inventory", names)
		if err != nil {
			return err
		}
		h.PluginData, err = jsonvalue.Members(plain, "PluginData", names)
		return err
	})
	h.Parts = nil
	return h, err == nil
}
