// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"crypto/sha256"
	"fmt"

	"ferrite/node/rootdevice"
)

// DeployedKey is the key of driver_internal_info with what the last image has made of the disk: the sizes of partitions, as in Ironic,
// and which disk it was. Every version removes it at a tear down and replaces it with each image, so 0.4.0 cannot leave it stale.
const DeployedKey = "instance"

const writtenDiskKey = "root_disk"

// WrittenDisk is the disk that holds the instance's image (D3).
type WrittenDisk struct {
	Identity map[string]any // see rootdevice.Identity
	Hints    map[string]any // they have matched no other disk
}

// WrittenDisk returns the disk of the last image, if one is noted, and whether hints and RAID volumes are as they were then.
func (n *Node) WrittenDisk() (WrittenDisk, bool) {
	deployed, _ := n.DriverInternalInfo[DeployedKey].(map[string]any)
	stored, _ := deployed[writtenDiskKey].(map[string]any)
	if stored == nil {
		return WrittenDisk{}, false
	}
	var w WrittenDisk
	w.Identity, _ = stored["identity"].(map[string]any)
	w.Hints, _ = stored["hints"].(map[string]any)
	return w, stored["basis"] == n.rootDiskBasis()
}

// AddTo returns a value for DeployedKey of node n that also has the disk.
func (w WrittenDisk) AddTo(deployed map[string]any, n *Node) map[string]any {
	return With(deployed, writtenDiskKey, map[string]any{"identity": w.Identity, "hints": w.Hints, "basis": n.rootDiskBasis()})
}

// rootDiskBasis is a digest of what a root disk was chosen by. New hints, or new RAID volumes, call for a new choice.
func (n *Node) rootDiskBasis() string {
	basis := []any{rootdevice.HintsInForce(n.Properties, n.InstanceInfo), n.RaidConfig["last_updated"]}
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, basis))) // fmt sorts the keys of maps
}

// BoundInstanceInfo returns instance_info with hints for the WrittenDisk, if there is one. Plans and agents choose the root disk by it.
func (n *Node) BoundInstanceInfo() map[string]any {
	if w, ok := n.WrittenDisk(); ok {
		return With(n.InstanceInfo, rootdevice.HintsKey, w.Hints)
	}
	return n.InstanceInfo
}
