// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"

	"ferrite/node/rootdevice"
)

// Disks is a DiskList in a packed form. The zero value says that no agent has listed the machine's disks.
type Disks string

// DiskList is what is known of a machine's disks (D2).
type DiskList struct {
	Disks []Disk // in the order in which they were first listed

	Inspected bool // it goes back to an inspection
	Partial   bool // the machine may have had more disks
	Arrays    ArrayChange

	Hints     string // digest of the root device hints of the last image
	NameHints string // digest of those among them that hold for one boot
}

// ArrayChange says whether a step may have made or removed volumes since the last listing. The numbers are stored.
type ArrayChange uint8

// The values.
const (
	ArraysUnchanged ArrayChange = iota
	ArraysFresh                 // no system has run since
	ArraysUsed
)

// Disk is one disk, or one path to it, as it was last listed.
type Disk struct {
	rootdevice.Device
	FirstName, FirstHCTL string // at the last inspection, or else in its first listing

	Content DiskContent
	Marks   DiskMarks
	Pins    string // digests of the entries of skip_block_devices that protect it
}

// DiskContent says what a disk holds. All but an erased one may hold data. The numbers are stored.
type DiskContent uint8

// The values.
const (
	DiskFound  DiskContent = iota // it came with the machine
	DiskAdded                     // it was fitted since the last image or erasure
	DiskErased                    // or made by a step; no system has run since
	DiskUsed                      // an instance could write to it
	DiskImage                     // it holds the last image
)

// DiskMarks is a set of further facts about a disk. The bits are stored.
type DiskMarks uint8

// The marks.
const (
	DiskMissing   DiskMarks = 1 << iota // the newest listing lacks it
	DiskRemoved                         // it is missing, and has a replacement, or an operator has said that it is gone
	DiskMissed                          // a cleaning has not seen it, and none has erased it since
	DiskUnplanned                       // it is remote, and has appeared since the last inspection
	DiskArrived                         // it came after the first listing, and was neither erased nor written here
	DiskSpare                           // it has taken the place of a disk that no instance had used; no further bit fits the packed form
)

// RemovedDiskKey is the key of driver_info by which a PATCH says that a disk has left the machine. It is never stored.
const RemovedDiskKey = "removed_disk"

// DiskReport is what a step has found out about the disks of its machine.
type DiskReport struct {
	Listed    []any // by a confirmed agent; nil = it cannot list them
	Inventory []any // of a node that has no record of its disks yet

	Work    DiskWork // what the step has done to them; 0 = nothing
	Written string   // WritesRootDisk: the device; "" = not known

	// Erased has the devices that an erasure's own result names, each with the method if it gives one; nil = it has no such list.
	Erased map[string]string
	// MayKeepData says that the settings let the erasure succeed without overwriting anything.
	MayKeepData bool
}

// NoRootDiskError is the refusal of an image, because each disk that could take it may hold data (D3).
type NoRootDiskError struct{ Err error }

func (e NoRootDiskError) Error() string { return e.Err.Error() }
func (e NoRootDiskError) Unwrap() error { return e.Err }

// Has reports whether the disk has any of some marks.
func (d *Disk) Has(marks DiskMarks) bool { return d.Marks&marks != 0 }

// AsFirstListed returns the disk under the names that users know from the inventory.
func (d *Disk) AsFirstListed() map[string]any {
	first := d.Device
	first.Name = d.FirstName
	first.HCTL = d.FirstHCTL
	return first.Map()
}

// NewDisk returns the record of a disk that is listed for the first time.
func NewDisk(listed map[string]any) Disk {
	device := rootdevice.DeviceOf(listed)
	return Disk{Device: device, FirstName: device.Name, FirstHCTL: device.HCTL}
}

// KnownDisks returns the record of the node's disks.
func (n *Node) KnownDisks() Disks {
	if n.Machine == nil {
		return ""
	}
	return n.Machine.Disks
}

// KeepsDisks reports whether a node's disks may hold the data of a present tenant (D4).
func (n *Node) KeepsDisks() bool { return n.InUse() || n.Suspect }

// DisksOf packs the disks of a listing or an inventory; "" = no agent has listed any.
func DisksOf(listed []any) Disks {
	var list DiskList
	for _, disk := range rootdevice.AgentDisks(listed) {
		list.Disks = append(list.Disks, NewDisk(disk))
	}
	return list.Pack()
}

// Devices returns the disks of the newest listing, each AsFirstListed. Two of them may have one name.
func (d Disks) Devices() (devices []any) {
	for _, disk := range d.Unpack().Disks {
		if !disk.Has(DiskMissing) {
			devices = append(devices, disk.AsFirstListed())
		}
	}
	return devices
}

// Unerased returns the disks that a cleaning has missed, and that are not known to have left the machine.
func (d Disks) Unerased() []Disk {
	if d.flags()&listUnerased == 0 {
		return nil
	}
	return slices.DeleteFunc(d.Unpack().Disks, func(disk Disk) bool { return !disk.unerased() })
}

func (d *Disk) unerased() bool { return d.Has(DiskMissed) && !d.Has(DiskRemoved) && d.Pins == "" }

// BuiltIn counts the disks that can identify the machine.
func (d Disks) BuiltIn() int { return len(d.builtIn()) }

// Shares counts those built-in disks of a listing that the record has too.
func (d Disks) Shares(listed Disks) (count int) {
	known := map[diskID]bool{}
	for _, ids := range d.builtIn() {
		known[ids[0]] = true
		known[ids[1]] = true
	}
	delete(known, diskID{})

	for _, ids := range listed.builtIn() {
		if known[ids[0]] || known[ids[1]] {
			count++
		}
	}
	return count
}

// diskID is a WWN, or a serial number with a size.
type diskID struct{ id, size string }

// builtIn returns both IDs of each local disk that has one of its own. One that is missing or shared is zero.
func (d Disks) builtIn() (all [][2]diskID) {
	disks := d.Unpack().Disks
	holders := make(map[string]int, 2*len(disks))
	for _, disk := range disks {
		if disk.Has(DiskMissing) || disk.OnUSB() || disk.Remote() {
			continue
		}
		ids := [2]diskID{{id: disk.WWNID()}, {disk.SerialID(), disk.Size}}
		all = append(all, ids)
		holders[ids[0].id]++
		if ids[1].id != ids[0].id {
			holders[ids[1].id]++
		}
	}

	for k := range all {
		for part, one := range all[k] {
			if one.id == "" || holders[one.id] > 1 {
				all[k][part] = diskID{}
			}
		}
	}
	return slices.DeleteFunc(all, func(ids [2]diskID) bool { return ids == [2]diskID{} })
}
