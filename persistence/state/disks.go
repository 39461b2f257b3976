// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"ferrite/internal/text/jsonvalue"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// StoredInventory implements persistence.DiskReader.
func (r *Replica) StoredInventory(nodeUUID string, names ...string) *inventory.Hardware {
	return r.members(nodeUUID, names, nil)
}

// StoredMembers implements persistence.DiskReader.
func (r *Replica) StoredMembers(nodeUUID string, names ...string) *inventory.Hardware {
	return r.members(nodeUUID, names, names)
}

func (r *Replica) members(nodeUUID string, ofInventory, ofPlugins []string) *inventory.Hardware {
	h, ok := r.quickMembers(nodeUUID, ofInventory, ofPlugins)
	if !ok { // Get also reports what is damaged
		h, _ = persistence.One[inventory.Hardware](r, nodeUUID)
	}
	return h
}

func (r *Replica) quickMembers(nodeUUID string, ofInventory, ofPlugins []string) (_ *inventory.Hardware, ok bool) {
	key := persistence.Key{Kind: persistence.KindInventory, ID: nodeUUID}
	v, done, err := r.sourceOf(key)
	if err != nil {
		return nil, false
	}
	defer done()
	h, ok := r.unjoined(v, key).(*inventory.Hardware)
	if !ok || h.Parts == nil {
		return h, ok
	}
	err = decodeLarge(v, h.Parts[0], func(plain []byte) (err error) {
		h.Inventory, err = jsonvalue.Members(plain, "Inventory", ofInventory)
		if err != nil || ofPlugins == nil {
			return err
		}
		h.PluginData, err = jsonvalue.Members(plain, "PluginData", ofPlugins)
		return err
	})
	h.Parts = nil
	return h, err == nil
}
