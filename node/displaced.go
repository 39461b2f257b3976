// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "cmp"

// DisplacedMedia is the key of driver_internal_info with the images that the virtual drives held when a service or rescue took them for
// its ramdisk. The boot driver notes them before the first eject, and inserts them again before the instance boots.
const DisplacedMedia = "displaced_media"

// displacedFrom is the key in DisplacedMedia of the instance that the images belong to. An old record may have those of an earlier one.
const displacedFrom = "instance_uuid"

// Displaced returns the URLs of those images by device; nil = the drives have not been looked at.
func (n *Node) Displaced() map[string]string {
	record, ok := n.DriverInternalInfo[DisplacedMedia].(map[string]any)
	if !ok || str(record[displacedFrom]) != n.InstanceUUID {
		return nil
	}
	images := map[string]string{}
	for device, v := range record {
		if slot, _ := v.(map[string]any); str(slot["image_url"]) != "" {
			images[device] = str(slot["image_url"])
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
	i, f := cmp.Or(n.Paused, n.Intent), flowOf[n.ProvisionState]
	return (f == servicing || f == rescue) && i.bootsAgentFromCD() && !i.Inserted && n.Displaced() == nil
}

// ReturnsToInstance reports whether the running step boots the instance after a service or rescue.
func (n *Node) ReturnsToInstance() bool {
	return n.Intent != nil && len(n.Intent.Steps) > 0 && n.Intent.Steps[0].is("", stepBack)
}

// leaveInstance begins a service or rescue. An active node has its own images in its drives, whatever an earlier flow has noted.
func (s *step) leaveInstance() {
	if s.n.ProvisionState == Active {
		s.forgetDisplaced()
	}
}

func (s *step) forgetDisplaced() {
	s.n.DriverInternalInfo = Without(s.n.DriverInternalInfo, DisplacedMedia)
}

// redisplace makes a user's change of a drive, as in state rescue, outlast the return to the instance. url "" = the drive was emptied.
func (s *step) redisplace(device, url string) {
	if images := s.n.Displaced(); images != nil {
		images[device] = url
		s.n.DriverInternalInfo = With(s.n.DriverInternalInfo, DisplacedMedia, s.n.DisplacedRecord(images))
	}
}

// RunsFromRamdisk reports whether the node's instance lives in memory, and boots from the network or a CD at every start.
func (n *Node) RunsFromRamdisk() bool { return n.DriverInternalInfo[ramdiskInstance] == true }
