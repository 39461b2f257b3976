// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
)

// Keys of driver_internal_info that mark an instance which is not on the machine's disk.
const (
	RamdiskInstanceKey = "ramdisk_instance" // true: it lives in memory
	VolumeInstanceKey  = "volume_instance"  // the type of the volume that holds it
)

// DeploymentIDKey is the key of driver_internal_info with a value that each deployment or adoption of such an instance draws. The URL
// of the instance's CD signs it, and so ends with that deployment. An instance from before cluster version 8 has none.
const DeploymentIDKey = "deployment_id"

// Keys of driver_internal_info that storage drivers need.
const (
	// VolumesDeployed is set by a deployment that has switched the machine off and begun to attach. The next deployment removes it.
	VolumesDeployed = "volumes_deployed"
	// VolumesInstance keeps the instance's UUID until the driver removes it: a failed tear down forgets the instance, but not its volumes.
	VolumesInstance = "volumes_instance_uuid"
)

// Types of volumes. iPXE attaches an iSCSI volume at every boot; the firmware sees a Fibre Channel volume as a disk.
const (
	VolumeISCSI        = "iscsi"
	VolumeFibreChannel = "fibre_channel"
)

// Volumes is what a storage driver says about a node's volumes.
type Volumes struct {
	Root    string // type of the volume that replaces an image; "" = the instance needs an image
	Used    bool   // the node has volumes, or some may still be attached
	Settled bool   // they were attached as they are recorded now
}

// LiesOnVolume reports whether the instance is on a volume, and not on a disk of the machine.
func (n *Node) LiesOnVolume() bool { return n.RootVolume() != "" }

// RootVolume returns the type of the volume that the instance boots from; "" = it boots from none.
func (n *Node) RootVolume() string { return Text(n.DriverInternalInfo[VolumeInstanceKey]) }

// Netboots reports whether the instance boots from the network, or from a CD, at every start.
func (n *Node) Netboots() bool { return n.RunsFromRamdisk() || n.RootVolume() == VolumeISCSI }

// BootsVolume reports whether iPXE is to boot the machine from its iSCSI volume now. It never is while the volume may be detached.
func (n *Node) BootsVolume() bool {
	idle := []State{DeployFailed, Deleting, ErrorState, AdoptFailed, Manageable, Available, Enroll}
	return n.RootVolume() == VolumeISCSI && !n.BootsAgent() && !slices.Contains(idle, n.ProvisionState) && FlowOfState[n.ProvisionState] != CleaningFlow
}
