// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"slices"
	"sync/atomic"
	"time"

	"ferrite/internal/rootdevice"
	"ferrite/node"
	"ferrite/node/flowplan"
)

// volumeFinder finds the nodes in use that have a remote disk (D4), for steps and for plans. It is safe for concurrent use.
type volumeFinder struct {
	nodes func(after *node.Node, fn func(*node.Node) bool)
	disks func(node string) []any

	inventoried atomic.Value // remoteDisks, as of the last question
}

// FindVolumes sets VolumeUsers, given all nodes and the disks of their inventories.
func (c *Config) FindVolumes(nodes func(after *node.Node, fn func(*node.Node) bool), disks func(node string) []any) {
	c.VolumeUsers = (&volumeFinder{nodes: nodes, disks: disks}).users
}

// remoteDisks holds the remote disks in the inventories of the nodes in use, by UUID. Inventories lie on the conductor's disk, and that
// of a node in use never changes, so each is read once. A map is never written after it has been shared.
type remoteDisks map[string]inventoriedVolumes

type inventoriedVolumes struct {
	inspected time.Time
	disks     []map[string]any // as rootdevice.Identity gives them
}

// UserOf returns a node in use, other than n, that has a remote disk in its inventory, runs from it or protects it; nil = there is none.
type UserOf = func(n *node.Node, disk map[string]any) *node.Node

// users looks at all nodes once. Its result then answers for any number of disks, as the plan of a whole fleet needs.
func (v *volumeFinder) users() UserOf {
	var inUse []*node.Node
	v.nodes(nil, func(n *node.Node) bool {
		if flowplan.KeepsVolumes(n) {
			inUse = append(inUse, n)
		}
		return true
	})
	volumes, byID := v.of(inUse), map[string][]*node.Node{}
	for _, n := range inUse {
		root, _ := n.WrittenDisk()
		ids := slices.Concat(rootdevice.IDs(volumes[n.UUID].disks...), rootdevice.IDs(root.Identity), rootdevice.ProtectedIDs(n.Properties))
		for _, id := range ids {
			byID[id] = append(byID[id], n)
		}
	}
	return func(n *node.Node, disk map[string]any) *node.Node {
		for _, id := range rootdevice.IDs(disk) {
			for _, other := range byID[id] {
				if flowplan.HoldsVolume(n, other, volumes[other.UUID].disks, disk) {
					return other
				}
			}
		}
		return nil
	}
}

// of returns the remote disks of some nodes, and forgets those of all others.
func (v *volumeFinder) of(nodes []*node.Node) remoteDisks {
	earlier, _ := v.inventoried.Load().(remoteDisks)
	all := make(remoteDisks, len(nodes))
	for _, n := range nodes {
		known, ok := earlier[n.UUID]
		if !ok || !known.inspected.Equal(n.InspectionFinishedAt) {
			known = inventoriedVolumes{inspected: n.InspectionFinishedAt, disks: flowplan.RemoteIdentities(v.disks(n.UUID))}
		}
		all[n.UUID] = known
	}
	v.inventoried.Store(all)
	return all
}
