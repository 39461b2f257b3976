// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import (
	"ferrite/node/inventory"
)

// DiskReader decodes the disks of an inventory, or other members, without the rest, which is about ten times as large.
type DiskReader interface {
	// StoredInventory is StoredMembers for the Inventory alone. It does not parse the plugin data.
	StoredInventory(nodeUUID string, names ...string) *inventory.Hardware
	// StoredMembers returns a node's inventory with at least these members of its Inventory and PluginData; nil = it has none.
	StoredMembers(nodeUUID string, names ...string) *inventory.Hardware
}

// InventoryOf returns a node's inventory with at least these members of its Inventory; nil = it has none.
func InventoryOf(r DiskReader, nodeUUID string, names ...string) *inventory.Hardware {
	// The controllers tell a BMC's inventory from an agent's, and complete its disks.
	return r.StoredInventory(nodeUUID, append([]string{"storage_controllers"}, names...)...)
}

// DisksOf returns the disks of a node's inventory; nil = it has none.
func DisksOf(r DiskReader, nodeUUID string) []any {
	return InventoryOf(r, nodeUUID, "disks").Disks()
}
