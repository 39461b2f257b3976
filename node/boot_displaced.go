// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
)

// DisplacedMedia is the key of driver_internal_info with the images that the virtual drives held when a service or rescue took them for
// its ramdisk. The boot driver notes them before the first eject, and inserts them again before the instance boots.
const DisplacedMedia = "displaced_media"

// displacedFrom is the key in DisplacedMedia of the instance that the images belong to. An old record may have those of an earlier one.
const displacedFrom = "instance_uuid"

// Displaced returns the URLs of those images by device; nil = the drives have not been looked at.
func (n *Node) Displaced() map[string]string {
	record, ok := n.DriverInternalInfo[DisplacedMedia].(map[string]any)
	if !ok || Text(record[displacedFrom]) != n.InstanceUUID {
		return nil
	}
	images := map[string]string{}
	for device, v := range record {
		if slot, _ := v.(map[string]any); Text(slot["image_url"]) != "" {
			images[device] = Text(slot["image_url"])
		}
	}
	return images
}

// DisplacedRecord is the value of DisplacedMedia for images by device.
func (n *Node) DisplacedRecord(images map[string]string) map[string]any {
	record := map[string]any{displacedFrom: n.InstanceUUID}
	for device, url := range images {
		record[device] = map[string]any{"image_url": url} // this key is sealed and masked
	}
	return record
}

// BorrowsDrive reports whether a flow that will return to the instance is about to take its virtual drive for the first time.
func (n *Node) BorrowsDrive() bool {
	i, f := cmp.Or(n.Paused, n.Intent), FlowOfState[n.ProvisionState]
	return (f == ServiceFlow || f == RescueFlow) && i.bootsAgentFromCD() && !i.Inserted && n.Displaced() == nil
}

// ReturnsToInstance reports whether the running step boots the instance after a service or rescue.
func (n *Node) ReturnsToInstance() bool {
	return n.Intent != nil && len(n.Intent.Steps) > 0 && n.Intent.Steps[0].Is("", StepBack)
}

// RunsFromRamdisk reports whether the node's instance lives in memory, and boots from the network or a CD at every start.
func (n *Node) RunsFromRamdisk() bool { return n.DriverInternalInfo[RamdiskInstanceKey] == true }
