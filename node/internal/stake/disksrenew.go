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

const (
	mostListed  = 4096 // disks of one listing; a longer one counts as unreadable
	mostRemoved = 8    // plain disks that are remembered after their removal, in case they return
)

// Renew takes the listing of a confirmed agent (D2). It reports whether that could be read.
func (d *Disks) Renew(listing []any) bool {
	listed := rootdevice.AgentDisks(listing)
	if listing == nil || len(listed) != len(listing) || len(listed) > mostListed {
		return false
	}
	d.Listed = listing

	seen := make([]*Disk, len(listed))
	for k, disk := range listed {
		seen[k] = &Disk{Disk: node.NewDisk(disk), Listed: disk, Place: k}
	}
	wasPresent, wasMissing := d.Present(), disksWhere(d.all, (*Disk).missing)
	isFirst := len(d.all) == 0
	newcomers := d.recognize(wasMissing, d.recognize(wasPresent, seen))

	for _, disk := range wasPresent {
		if disk.Listed == nil {
			d.lose(disk)
		}
	}
	for _, disk := range newcomers {
		if !isFirst {
			d.admit(disk)
		} else if hasTenant(d.n) {
			disk.Content = node.DiskUsed
		}
	}
	d.all = append(d.all, newcomers...)
	d.pinListed(newcomers)

	if len(listed) > 0 { // a ramdisk that sees nothing shows nothing
		d.forgetGone()
		d.list.Arrays = node.ArraysUnchanged
	}
	return true
}

func devicesOf(disks []*Disk) []*rootdevice.Device {
	devices := make([]*rootdevice.Device, len(disks))
	for k, disk := range disks {
		devices[k] = &disk.Device
	}
	return devices
}

// recognize renews those known disks that have been seen, and returns the rest of the seen ones.
func (d *Disks) recognize(known, seen []*Disk) (rest []*Disk) {
	same := func(a, b *Disk) bool { return a.Device == b.Device }
	if slices.EqualFunc(known, seen, same) {
		for k, disk := range known {
			disk.renew(seen[k])
		}
		return nil
	}

	places, found := rootdevice.Pair(devicesOf(known), devicesOf(seen))
	for k, place := range places {
		switch {
		case place < 0:
			rest = append(rest, seen[k])
		case known[place].Listed == nil:
			known[place].renew(seen[k])
		default:
			furtherPath := *known[place]
			furtherPath.FirstName = ""
			furtherPath.renew(seen[k])
			d.all = append(d.all, &furtherPath)
		}
	}

	for k, path := range known {
		if found[k] && path.Listed == nil { // its volume has fewer paths now
			d.all = slices.DeleteFunc(d.all, func(disk *Disk) bool { return disk == path })
		}
	}
	return rest
}

func (d *Disk) renew(seen *Disk) {
	d.Device = seen.Device
	d.Listed = seen.Listed
	d.Place = seen.Place
	d.Marks &^= node.DiskMissing | node.DiskRemoved
	if d.FirstName == "" {
		d.takeNames()
	}
}

func (d *Disk) takeNames() {
	d.FirstName = d.Name
	d.FirstHCTL = d.HCTL
}

// mayBeVolume reports whether a RAID controller may have made the disk.
func (d *Disk) mayBeVolume() bool {
	isNVMe := d.Tran == "nvme" || strings.HasPrefix(d.Name, "/dev/nvme")
	return !d.OnSAN() && !d.OnUSB() && !isNVMe
}

// lose marks a disk that the listing lacks.
func (d *Disks) lose(disk *Disk) {
	disk.Marks |= node.DiskMissing

	deleted := disk.IsArray() || d.Outdated() && disk.mayBeVolume()
	if !deleted && !d.onlyVisited(disk) {
		return
	}

	disk.Marks |= node.DiskRemoved
	disk.Marks &^= node.DiskMissed
	if disk.Content != node.DiskImage && disk.Pins == "" {
		disk.Content = node.DiskErased // nothing of the machine's is left on it
	}
}

// onlyVisited reports whether a disk was never the machine's own: a stick, an unknown volume, or a disk of another node
// and those that came with it.
func (d *Disks) onlyVisited(disk *Disk) bool {
	if taken := d.n.TakenDisk(); taken != nil && (taken.ID == disk.ID() || disk.Content == node.DiskAdded) {
		return true
	}
	isNew := disk.Has(node.DiskArrived) || disk.Content == node.DiskFound
	if disk.Remote() && !d.list.Inspected && isNew {
		return true // such as a volume that Cinder has detached
	}
	return disk.Has(node.DiskUnplanned) || disk.OnUSB() && disk.Content != node.DiskImage
}

// admit judges a disk that the record does not have.
func (d *Disks) admit(disk *Disk) {
	disk.Content = node.DiskAdded
	if !d.list.Partial {
		disk.Marks = node.DiskArrived
	}
	if d.list.Arrays == node.ArraysFresh && !disk.OnSAN() && !disk.OnUSB() {
		disk.Content = node.DiskErased
	}

	replaced := d.predecessor(disk)
	if replaced != nil {
		replaced.Marks |= node.DiskRemoved

		wasUnused := replaced.Content == node.DiskErased || replaced.Content == node.DiskFound
		if wasUnused && replaced.Pins == "" && replaced.mayBeReplacedBy(disk) {
			disk.Marks |= node.DiskSpare
		}
	}

	// Multipath may claim local disks too. Such a device is taken for local if a repair or a RAID step explains it.
	explained := !disk.OnSAN() && (replaced != nil || d.Outdated())
	recognizable := disk.SerialID() != "" || disk.WWNID() != ""
	stranger := disk.Remote() && recognizable && !explained
	if stranger && d.list.Inspected && !d.list.Partial {
		disk.Marks |= node.DiskUnplanned
	}
}

// mayBeReplacedBy reports whether another disk has this one's slot or, where no slots are listed, its size.
func (d *Disk) mayBeReplacedBy(other *Disk) bool {
	if d.Path != "" && other.Path != "" {
		return d.Path == other.Path
	}
	return d.Size == other.Size
}

// predecessor returns the missing disk whose place a new one takes; nil = there is none.
func (d *Disks) predecessor(disk *Disk) *Disk {
	if disk.IsArray() || disk.OnSAN() {
		return nil
	}
	candidates := disksWhere(d.all, func(old *Disk) bool {
		if old.Path != "" && disk.Path != "" {
			return old.awaited() && old.Path == disk.Path
		}
		attachedAlike := old.Name == "" || old.Tran == disk.Tran && old.Remote() == disk.Remote()
		return old.awaited() && attachedAlike
	})
	return cmp.Or(preferDisks(candidates, func(old *Disk) bool { return old.Size == disk.Size })...)
}

// forgetGone drops the missing disks on which nothing is at stake.
func (d *Disks) forgetGone() {
	plain := func(disk *Disk) bool { return disk.missing() && disk.Pins == "" && disk.Content != node.DiskImage }
	d.all = slices.DeleteFunc(d.all, func(disk *Disk) bool { return plain(disk) && disk.Content == node.DiskErased })

	removed := disksWhere(d.all, func(disk *Disk) bool { return plain(disk) && disk.Has(node.DiskRemoved) })
	oldest := removed[:max(0, len(removed)-mostRemoved)]
	d.all = slices.DeleteFunc(d.all, func(disk *Disk) bool { return slices.Contains(oldest, disk) })
}
