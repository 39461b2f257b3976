// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"fmt"
	"slices"

	"ferrite/internal/sim"
	"ferrite/node/gate"
	"ferrite/test/safety/internal/timeline"
)

// Disk is a physical disk or a volume of a SAN. Its device name follows from its place in a list.
type Disk struct {
	Serial string
	Role   string   // what the laws call it, such as timeline.RootDisk; "" = it is a volume
	Owner  *Machine // of a volume: the machine whose tenants keep their data there
	Shared bool     // a volume has been mapped to another machine too
	Blank  bool     // it is new or erased, and nothing has been written since
}

// DeviceName returns the name of the disk at a place in a list.
func DeviceName(place int) string { return fmt.Sprintf("/dev/sd%c", 'a'+place) }

func (w *World) newDisk(role string) *Disk {
	return &Disk{Serial: fmt.Sprint("WD", w.newNumber()), Role: role}
}

// AddDisk builds one in.
func (m *Machine) AddDisk(role string) { m.Disks = append(m.Disks, m.world.newDisk(role)) }

// AddVolume gives the machine a volume of its own.
func (m *Machine) AddVolume() {
	m.Volume = m.world.newDisk("")
	m.Volume.Owner = m
	m.Disks = append(m.Disks, m.Volume)
}

// Place returns that of the disk with a role.
func (m *Machine) Place(role string) int {
	return slices.IndexFunc(m.Disks, func(d *Disk) bool { return d.Role == role })
}

// ToggleVolume maps another machine's volume to this one, or unmaps it. An agent sees that after the next boot.
func (m *Machine) ToggleVolume(volume *Disk) {
	volume.Shared = true
	if at := slices.Index(m.Disks, volume); at >= 0 {
		m.Disks = slices.Delete(m.Disks, at, at+1)
		m.changed("loses the volume of m%d", volume.Owner.Index)
		return
	}
	m.Disks = append(m.Disks, volume)
	m.changed("gets the volume of m%d", volume.Owner.Index)
}

// ReplaceDisk puts an empty disk in the place of another, which may have been pulled.
func (m *Machine) ReplaceDisk(role string) {
	if place := m.Place(role); place >= 0 {
		m.Disks[place] = m.world.newDisk(role)
	} else {
		m.AddDisk(role)
	}
	m.Disks[m.Place(role)].Blank = true
	m.HasSystem = m.HasSystem && role != timeline.RootDisk
	m.HasNewDisk = true
	m.world.Log(m, timeline.Replaced{Disk: role})
}

// PullDisk takes out the root disk or the data disk. The other one is the root disk then.
func (m *Machine) PullDisk(role string) {
	place := m.Place(role)
	m.Disks = slices.Delete(m.Disks, place, place+1)
	if role == timeline.RootDisk {
		m.Disks[m.Place(timeline.DataDisk)].Role = role
		m.HasSystem = false
		m.world.Log(m, timeline.Replaced{Disk: role})
	}
	m.HasNewDisk = true
	m.world.Log(m, timeline.Pulled{})
}

// RenameDisks makes the names move on by some places in each later boot.
func (m *Machine) RenameDisks(places int) {
	m.Renames = places
	m.changed("its disks move by %d names in each boot", places)
}

func (m *Machine) findDisks() {
	first := m.Renames % len(m.Disks)
	m.Disks = slices.Concat(m.Disks[first:], m.Disks[:first])
}

// Erase destroys what is on the disks with some roles.
func (m *Machine) Erase(roles ...string) {
	m.world.Did |= gate.Erases
	for _, role := range roles {
		m.saw(sim.DriveChanged, role)
		m.HasSystem = m.HasSystem && role != timeline.RootDisk
	}
}

// wipe destroys what is on a disk. Another machine's volume counts as the data disk of that machine.
func (m *Machine) wipe(d *Disk) {
	d.Blank = true
	switch d.Owner {
	case nil:
		m.Erase(d.Role)
	case m:
		m.Erase(timeline.DataDisk)
	default:
		d.Owner.changed("m%d overwrites its volume", m.Index)
		d.Owner.Erase(timeline.DataDisk)
	}
}

// writeImage makes a disk the root disk. The other one then takes the tenant's data.
func (m *Machine) writeImage(d *Disk) {
	m.wipe(d)
	d.Blank = false
	if d.Role == timeline.DataDisk {
		m.Disks[m.Place(timeline.RootDisk)].Role, d.Role = timeline.DataDisk, timeline.RootDisk
		m.HasSystem = false
		m.world.Log(m, timeline.SystemMoved{})
	}
}

// Clean empties the root disk and the data disk, as a cleaning before the story has done.
func (m *Machine) Clean() {
	m.Disks[m.Place(timeline.RootDisk)].Blank = true
	m.Disks[m.Place(timeline.DataDisk)].Blank = true
}

// Write is the work of a tenant, who keeps data on all disks.
func (m *Machine) Write() {
	for _, d := range m.Disks {
		d.Blank = false
	}
	m.world.Log(m, timeline.Wrote{AsOf: m.world.Stamp()})
}
