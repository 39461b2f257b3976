// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stake

import (
	"regexp"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/rootdevice"
)

// Fleet finds what other nodes know of a disk. The zero value has no other nodes.
type Fleet struct {
	// Users returns the nodes of other machines that may have or protect a disk.
	Users func(n *node.Node, disk *rootdevice.Device) []*node.Node
	// Inventory returns the disks of a node's inventory. It is asked only about nodes without a record of their disks.
	Inventory func(uuid string) []any
}

// diskClaim says how much a node in use depends on a disk, in rising order.
type diskClaim uint8

const (
	claimsNothing diskClaim = iota
	claimsByEntry           // its skip list names the disk, which its agent has never listed
	claimsByListing
	claimsAsRoot
)

// Judge says whose data would be lost with a listed disk (D4).
func (d *Disks) Judge(disk *Disk, fleet Fleet) Verdict {
	if holder := d.holderOf(disk, fleet); holder != nil {
		return Verdict{Row: Taken, Holder: holder}
	}
	uninspected := disk.Remote() && !d.list.Inspected && disk.Content != node.DiskErased
	if disk.Has(node.DiskUnplanned) || uninspected {
		return Verdict{Row: Unknown}
	}
	return Verdict{Row: Own}
}

func (d *Disks) holderOf(disk *Disk, fleet Fleet) (holder *node.Node) {
	if fleet.Users == nil || !disk.mayBeAnothers() {
		return nil
	}

	roots := 0
	if disk.Content == node.DiskImage {
		roots++
	}
	for _, other := range fleet.Users(d.n, &disk.Device) {
		if other.UUID == d.n.UUID || !other.KeepsDisks() {
			continue
		}
		claim := claimOf(other, disk, disk.mayBeShared() && !d.isSpare(disk), fleet)
		believed := d.n.Trusts(other) || d.n.PlacedOwner == "" && claim > claimsByEntry // A6
		repeated := claim == claimsAsRoot && disk.mayRepeatSerial()
		if claim == claimsNothing || !believed || repeated {
			continue
		}
		holder = other
		if claim == claimsAsRoot && d.n.Trusts(other) {
			roots++
		}
	}

	if roots > 1 && !disk.Remote() { // two systems do not run from one local disk, so a factory has repeated its IDs
		return nil
	}
	return holder
}

// mayBeAnothers reports whether equal IDs in another machine would mean this very disk. Virtual machines and SD cards
// repeat their serial numbers, and a disk that only one machine can reach is its own once it has been used here.
func (d *Disk) mayBeAnothers() bool {
	switch {
	case d.Remote(), d.Tran == "sas":
		return true
	case d.OnUSB(), d.WWNID() == "" && virtualSerial.MatchString(d.SerialID()):
		return false
	case d.Has(node.DiskArrived):
		return true
	default:
		return d.mayBeShared() || d.WWNID() != "" && d.Content == node.DiskFound
	}
}

// mayBeShared reports whether a disk that looks local may be in a shared enclosure, or on NVMe over Fabrics.
func (d *Disk) mayBeShared() bool {
	attachedDirectly := d.Tran == "sata" || d.Tran == "ata" || d.onPCI()
	return d.WWNID() != "" && !attachedDirectly
}

// isSpare reports whether a disk has come in the place of another. Its former machine may still have it on record.
func (d *Disks) isSpare(disk *Disk) bool {
	replaced := func(old *Disk) bool { return old.Has(node.DiskRemoved) && old.mayBeReplacedBy(disk) }
	return disk.Has(node.DiskSpare) || disk.Has(node.DiskArrived) && slices.ContainsFunc(d.all, replaced)
}

// virtualSerial matches the serial numbers that QEMU and libvirt derive from a disk's place in its machine.
var virtualSerial = regexp.MustCompile(`^(qm\d{5}|drive-.*)$`)

// mayRepeatSerial reports whether a local disk has always been in this machine, and has no WWN. A disk in a shared
// enclosure has one, whereas some controllers give their first volume the same serial number in every machine.
func (d *Disk) mayRepeatSerial() bool {
	return !d.Remote() && !d.Has(node.DiskArrived) && d.WWNID() == ""
}

// onPCI reports whether the disk's path shows a local attachment. Older agents name no transport.
func (d *Disk) onPCI() bool {
	return strings.Contains(d.Path, "-ata-") || strings.Contains(d.Path, "-nvme-")
}

func claimOf(other *node.Node, disk *Disk, shared bool, fleet Fleet) diskClaim {
	var inventory []any
	if other.KnownDisks() == "" && fleet.Inventory != nil {
		inventory = fleet.Inventory(other.UUID)
	}
	theirs := disksWhere(RecallDisks(other, inventory).all, func(known *Disk) bool { return known.Is(&disk.Device) })

	runsFrom := func(known *Disk) bool { return known.Content == node.DiskImage && !known.Has(node.DiskRemoved) }
	keeps := func(known *Disk) bool {
		protects := known.Pins != "" && !known.Has(node.DiskRemoved)
		reachesBoth := known.Remote() || shared
		return protects || known.present() && reachesBoth
	}
	switch {
	case slices.ContainsFunc(theirs, runsFrom):
		return claimsAsRoot
	case slices.ContainsFunc(theirs, keeps):
		return claimsByListing
	case rootdevice.ProtectsByIdentity(other.Properties, disk.Listed):
		return claimsByEntry
	default:
		return claimsNothing
	}
}
