// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cinder

import (
	"errors"
	"fmt"
	"regexp"
	"slices"

	"ferrite/deploy/boot"
	"ferrite/node"
	"ferrite/node/inventory"
)

// Limits that bound the notes in a node's record.
const (
	maxVolumes    = 256
	maxAddresses  = 32 // volume connectors of a node
	maxConnectors = 8  // sets of them during the life of an instance
)

var isVolumeID = regexp.MustCompile(`^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$`).MatchString

// ipxeInterfaces are the boot interfaces that can boot from iSCSI.
var ipxeInterfaces = []string{"ipxe", "http-ipxe", "fake"}

// checkFlow is GET validate, and the check of a deployment that has volumes.
func (d *driver) checkFlow(n *node.Node, flow string, r inventory.Records) error {
	if flow != "" && (flow != "deploy" || len(r.Targets) == 0) {
		return nil
	}
	c := connectorOf(n, r.Connectors)
	switch {
	case c.Initiator != "" && !slices.Contains(ipxeInterfaces, n.Interfaces["boot"]):
		return fmt.Errorf("the node has an iSCSI connector, and boot interface %q: wanted ipxe or http-ipxe", n.Interfaces["boot"])
	case len(c.WWPNs) != len(c.WWNNs):
		return fmt.Errorf("the node has %d connectors of type wwpn and %d of type wwnn: wanted one wwnn for each wwpn", len(c.WWPNs), len(c.WWNNs))
	case can(n, "iscsi_boot") && c.Initiator == "":
		return errors.New("the node has the capability iscsi_boot: wanted a volume connector of type iqn")
	case can(n, "fibre_channel_boot") && len(c.WWPNs) == 0:
		return errors.New("the node has the capability fibre_channel_boot: wanted volume connectors of types wwpn and wwnn")
	case len(r.Targets) > 0 && n.DisablePowerOff:
		return errors.New("the node has disable_power_off set, and volumes are detached only from a machine that is off: unset it, or delete the volume targets")
	}
	if err := checkTargets(c, r); err != nil {
		return err
	}
	for _, t := range r.Targets {
		if capability := t.VolumeType + "_boot"; t.BootIndex == 0 && !can(n, capability) {
			return fmt.Errorf("volume target %s has boot_index 0: wanted %s:true in the node's properties.capabilities", t.UUID, capability)
		}
		if t.VolumeType == node.VolumeFibreChannel && t.BootIndex != 0 && guessesDisk(n) {
			return fmt.Errorf("the agent would write the image to the smallest disk, which may be volume %s: wanted root_device in the node's properties", t.VolumeID)
		}
	}
	switch {
	case describeVolumes(n, r).Root != node.VolumeISCSI || n.Interfaces["boot"] == "fake":
		return nil
	case !d.servesBoot:
		return errors.New("the instance boots from an iSCSI volume, with a script from the conductors: set boot_listen")
	case len(r.Ports) == 0:
		return fmt.Errorf("the node has no port, by whose address iPXE asks for its volumes. Wanted: baremetal port create MAC --node %s", n.UUID)
	}
	return nil
}

// guessesDisk reports whether an agent chooses the disk for an image without hints. It sees a Fibre Channel volume as a disk.
func guessesDisk(n *node.Node) bool {
	hinted := func(info object) bool { hints, _ := info["root_device"].(object); return len(hints) > 0 }
	source, _ := n.InstanceInfo[node.ImageSource].(string)
	return source != "" && !slices.Contains([]string{"ramdisk", "custom-agent", "fake"}, n.Interfaces["deploy"]) && !hinted(n.Properties) && !hinted(n.InstanceInfo)
}

// checkTargets says why the targets cannot be attached.
func checkTargets(c connector, r inventory.Records) error {
	if len(r.Targets) > maxVolumes || len(r.Connectors) > maxAddresses {
		return fmt.Errorf("the node has %d volume targets and %d connectors: wanted at most %d and %d", len(r.Targets), len(r.Connectors), maxVolumes, maxAddresses)
	}
	for _, t := range r.Targets {
		switch {
		case !isVolumeID(t.VolumeID):
			return fmt.Errorf("volume target %s has volume_id %.100q: wanted the UUID of a Cinder volume", t.UUID, t.VolumeID)
		case t.VolumeType != node.VolumeISCSI && t.VolumeType != node.VolumeFibreChannel:
			return fmt.Errorf("volume target %s has the unknown type %q: wanted iscsi or fibre_channel", t.UUID, t.VolumeType)
		case t.VolumeType == node.VolumeISCSI && c.Initiator == "":
			return fmt.Errorf("volume target %s has type iscsi: wanted a volume connector of type iqn", t.UUID)
		case t.VolumeType == node.VolumeFibreChannel && len(c.WWPNs) == 0:
			return fmt.Errorf("volume target %s has type fibre_channel: wanted volume connectors of types wwpn and wwnn", t.UUID)
		}
	}
	return nil
}

func can(n *node.Node, capability string) bool {
	return slices.Contains([]string{"true", "t", "yes", "y", "on", "1"}, node.Capability(n.Properties, capability))
}

// checkData says why a machine could not use a target with this connection data.
func checkData(t *inventory.VolumeTarget, data object) error {
	switch {
	case len(data) == 0:
		return errors.New("there is no connection data")
	case t.VolumeType == node.VolumeISCSI:
		_, err := boot.ParseVolume(data)
		return err
	}
	return nil
}

func lacksData(t *inventory.VolumeTarget) bool { return checkData(t, t.Properties) != nil }
