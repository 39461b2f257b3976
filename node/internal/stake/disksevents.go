// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stake

import (
	"cmp"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/rootdevice"
)

// This file says what each event in the life of a machine makes of its disks.

// Inspected follows the Renew of an inspection, which shows users the disks and their names anew.
func (d *Disks) Inspected() {
	d.list.Inspected = true
	d.all = slices.DeleteFunc(d.all, func(disk *Disk) bool {
		neverUsed := disk.Content == node.DiskFound && !disk.Has(node.DiskMissed)
		return disk.missing() && neverUsed && disk.Pins == ""
	})
	slices.SortStableFunc(d.all, func(a, b *Disk) int { return cmp.Compare(a.Place, b.Place) })

	replacesImage := firstDisk(d.all, holding(node.DiskImage)) != nil
	for _, disk := range d.Present() {
		disk.takeNames()
		disk.Marks &^= node.DiskUnplanned
		if disk.Content == node.DiskAdded && !replacesImage {
			disk.Content = node.DiskFound
		}
	}
}

// Erased follows an erasure of the listed disks. It returns the awaited disks that no cleaning had missed before.
func (d *Disks) Erased() (missed []*Disk) {
	keepsInstance := Reinstalls(d.n)
	inService := d.n.ProvisionState == node.Servicing || d.n.ProvisionState == node.ServiceWait
	sparesArrays := len(rootdevice.Protect(d.n.Properties, nil).Arrays) > 0
	for _, disk := range d.all {
		switch {
		case disk.Content == node.DiskImage && keepsInstance: // the next image belongs there
		case disk.Pins != "" || disk.wasPinned:
			disk.endImage()
		case disk.Content == node.DiskImage && disk.OnUSB() && disk.present(): // it would be passed over as a stick
		case inService && disk.present() && disk.Content == node.DiskAdded: // it stays new, since it may await the next image
			disk.Marks &^= node.DiskMissed
		case disk.present():
			disk.Marks &^= node.DiskMissed | node.DiskArrived
			disk.Content = node.DiskErased
			if sparesArrays { // the agent does not say which disks they lie on
				disk.Content = node.DiskFound
			}
		case !keepsInstance && disk.Content != node.DiskErased:
			if disk.awaited() && !disk.Has(node.DiskMissed) {
				missed = append(missed, disk)
			}
			disk.endImage()
			disk.Marks |= node.DiskMissed
		}
	}

	d.all = slices.DeleteFunc(d.all, func(disk *Disk) bool { // a later volume would be taken for it
		nameless := disk.SerialID() == "" && disk.WWNID() == ""
		return nameless && disk.Has(node.DiskRemoved) && disk.Has(node.DiskMissed)
	})
	d.list.Partial = false
	return missed
}

func (d *Disk) endImage() {
	if d.Content == node.DiskImage {
		d.Content = node.DiskUsed
	}
}

// Installed follows a new system on a listed device (D3); "" = it is not known on which. It may write to all disks.
func (d *Disks) Installed(device string) {
	root := firstDisk(d.all, func(disk *Disk) bool { return disk.Listed != nil && disk.Name == device })
	for _, disk := range d.all {
		disk.endImage()
		if disk.present() {
			disk.Content = node.DiskUsed
		}
		if root != nil && disk.isPathTo(root) {
			disk.Content = node.DiskImage
			disk.Marks &^= node.DiskArrived
		}
	}
	d.list.Partial = d.list.Partial && root == nil
	noteHints(&d.list, d.n)
}

func (d *Disk) isPathTo(other *Disk) bool {
	sameIDs := d.Serial == other.Serial && d.WWN == other.WWN
	return d == other || sameIDs && rootdevice.Same(d.Listed, other.Listed)
}

// Exposed says that a system may have run, so that no disk is known to be erased.
func (d *Disks) Exposed() {
	for _, disk := range disksWhere(d.all, holding(node.DiskErased)) {
		disk.Content = node.DiskUsed
	}
	if d.Outdated() {
		d.list.Arrays = node.ArraysUsed
	}
}

// PerhapsErased follows a site's own step in an automated cleaning. A disk that looks empty may then get an image.
func (d *Disks) PerhapsErased() {
	for _, disk := range d.Present() {
		if disk.Content == node.DiskUsed && disk.Pins == "" {
			disk.Content = node.DiskFound
		}
	}
}

// Rearranged follows a step that may have made or removed volumes.
func (d *Disks) Rearranged() { d.list.Arrays = node.ArraysFresh }

// Remove takes an operator's word that the disk with a serial number or WWN has left the machine; "" = all missing
// ones have. It returns them. A listing that shows one again takes that back.
func (d *Disks) Remove(id string) []*Disk {
	removed := d.Awaited()
	if id != "" {
		isID := func(text string) bool { return strings.EqualFold(text, id) }
		removed = disksWhere(d.all, func(disk *Disk) bool { return isID(disk.Serial) || isID(disk.WWNID()) })
	}
	for _, disk := range removed {
		disk.Marks |= node.DiskMissing | node.DiskRemoved
	}
	return removed
}
