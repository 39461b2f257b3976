// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import (
	"ferrite/internal/rootdevice"
	"ferrite/inventory"
)

// DiskReader is a Reader that can decode the disks of an inventory, or other members, without the rest, which is about ten times as large.
type DiskReader interface {
	// StoredDisks returns them as they are stored. It reports no failure: if ok is false, Get has the answer.
	StoredDisks(nodeUUID string) (disks []any, ok bool)
	// StoredMembers returns a node's inventory with at least these members of its Inventory and PluginData; nil = it has none.
	StoredMembers(nodeUUID string, names ...string) *inventory.Hardware
}

// DisksOf returns the disks of a node's inventory; nil = it has none.
func DisksOf(r Reader, nodeUUID string) []any {
	if fast, can := r.(DiskReader); can {
		disks, ok := fast.StoredDisks(nodeUUID)
		if byBMC := len(disks) > 0 && rootdevice.AgentDisks(disks) == nil; ok && !byBMC { // those need the inventory's controllers
			return disks
		}
	}
	h, ok := One[inventory.Hardware](r, nodeUUID)
	if !ok {
		return nil
	}
	disks, _ := h.WithAgentTypes()["disks"].([]any)
	return disks
}
