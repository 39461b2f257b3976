// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import "ferrite/inventory"

// DisksOf returns the disks of a node's inventory; nil = it has none. It reads the whole inventory from the disk.
func DisksOf(r Reader, nodeUUID string) []any {
	h, ok := One[inventory.Hardware](r, nodeUUID)
	if !ok {
		return nil
	}
	disks, _ := h.WithAgentTypes()["disks"].([]any)
	return disks
}
