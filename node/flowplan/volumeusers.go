// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"slices"

	"ferrite/internal/rootdevice"
	"ferrite/node"
)

// This file says which other node keeps a node from destroying a remote disk (D4).

// KeepsVolumes reports whether a node's remote disks may hold a tenant's data.
func KeepsVolumes(n *node.Node) bool { return n.InUse() || n.Suspect }

// HoldsVolume reports whether another node has a remote disk of n, runs from it or protects it. inventoried are its RemoteIdentities.
func HoldsVolume(n, other *node.Node, inventoried []map[string]any, disk map[string]any) bool {
	if other.UUID == n.UUID || !n.Trusts(other) { // A6
		return false
	}
	isDisk := func(identity map[string]any) bool { return rootdevice.IsVolume(identity, disk) }
	root, _ := other.WrittenDisk()
	return slices.ContainsFunc(inventoried, isDisk) || isDisk(root.Identity) || rootdevice.ProtectsByIdentity(other.Properties, disk)
}

// RemoteIdentities returns those of the remote disks in an inventory.
func RemoteIdentities(inventory []any) (identities []map[string]any) {
	disks := rootdevice.AgentDisks(inventory)
	for _, disk := range disks {
		if rootdevice.Remote(disk) {
			identities = append(identities, rootdevice.Identity(disk, disks))
		}
	}
	return identities
}
