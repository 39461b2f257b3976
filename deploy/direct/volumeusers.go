// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"time"

	"ferrite/node"
	"ferrite/node/flowplan"
)

// remoteDisks holds the remote disks in the inventories of the nodes in use, by UUID. Inventories lie on the conductor's disk, and that
// of a node in use never changes, so each is read once. A map is never written after it has been shared.
type remoteDisks map[string]inventoriedVolumes

type inventoriedVolumes struct {
	inspected time.Time
	disks     []map[string]any // as rootdevice.Identity gives them
}

// userOf returns a node in use, other than n, that has a remote disk in its inventory, runs from it or protects it; nil = there is none.
func (r *runner) userOf(n *node.Node, disk map[string]any) *node.Node {
	if r.cfg.Around == nil {
		return nil
	}
	var inUse []*node.Node
	r.cfg.Around(n).Nodes(func(other *node.Node) bool {
		if flowplan.KeepsVolumes(other) {
			inUse = append(inUse, other)
		}
		return false
	})
	volumes := r.volumesOf(inUse)
	for _, other := range inUse {
		if flowplan.HoldsVolume(n, other, volumes[other.UUID].disks, disk) {
			return other
		}
	}
	return nil
}

// volumesOf returns the remote disks of some nodes, and forgets those of all others.
func (r *runner) volumesOf(nodes []*node.Node) remoteDisks {
	earlier, _ := r.volumes.Load().(remoteDisks)
	all := make(remoteDisks, len(nodes))
	for _, n := range nodes {
		known, ok := earlier[n.UUID]
		if !ok || !known.inspected.Equal(n.InspectionFinishedAt) {
			known = inventoriedVolumes{inspected: n.InspectionFinishedAt, disks: flowplan.RemoteIdentities(r.cfg.Disks(n.UUID))}
		}
		all[n.UUID] = known
	}
	r.volumes.Store(all)
	return all
}
