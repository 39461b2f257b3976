// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package world

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"

	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/test/safety/internal/timeline"
)

// This file knows each disk by its serial number, so that the timeline is about physical disks, whatever they are called in a boot.

// disks are those of a machine. Their keys are the timeline's names.
type disks struct {
	first []agents.Drive // at the start
	swaps [2]int         // the two places in that list whose disks may exchange their names

	mu       sync.Mutex // guards below; no simulator is called under it
	present  map[string]agents.Drive
	removed  []agents.Drive
	spares   int      // counts the new disks
	ramdisk  bool     // one may be running
	nextBoot []func() // changes that wait for a boot

	swapped bool // the names are exchanged; only those changes use this
}

func (m *Machine) chooseDisks(rnd *rand.Rand) {
	m.Spares, m.EqualDisks = rnd.IntN(3) == 0 && !m.Pair.Unattended, rnd.IntN(2) == 0
	d := &m.disks
	d.first, d.swaps = []agents.Drive{m.localDisk(timeline.RootDisk, 100, 0), m.localDisk(timeline.DataDisk, 500, 1)}, [2]int{0, 1}
	if m.EqualDisks {
		d.first[1].Size = d.first[0].Size
	}
	if m.Spares {
		d.first = append(d.first, m.localDisk(timeline.SparedDisk, 900, 2))
	}
	if m.Spares && !m.EqualDisks {
		d.swaps = [2]int{1, 2}
	}
	if m.Pair.hasVolume && m.Index == m.Pair.first {
		d.first = append(d.first, m.Pair.volume())
	}
	d.present = map[string]agents.Drive{}
	for _, drive := range d.first {
		d.present[drive.Name] = drive
	}
}

func (m *Machine) localDisk(name string, gib int64, number int) agents.Drive {
	return m.numbered(agents.Drive{Name: name, Model: fmt.Sprint("Model", number), Size: gib<<30 + 1<<20, Transport: "sata", Partitions: 2}, number)
}

func (m *Machine) numbered(d agents.Drive, number int) agents.Drive {
	d.Serial, d.WWN = fmt.Sprintf("S%04dD%d", m.Index, number), fmt.Sprintf("0x5000c5%06x%04x", m.Index, number)
	return d
}

// Disk returns the disk that the timeline means by a name, under the name that it had at first.
func (m *Machine) Disk(name string) agents.Drive {
	m.disks.mu.Lock()
	defer m.disks.mu.Unlock()
	return m.disks.present[name]
}

// Removed reports whether a serial number or WWN is that of a disk that has been replaced.
func (m *Machine) Removed(id string) bool {
	m.disks.mu.Lock()
	defer m.disks.mu.Unlock()
	return slices.ContainsFunc(m.disks.removed, func(d agents.Drive) bool { return d.Serial == id || d.WWN == id })
}

// witnessDisk records a change under the timeline's name. A volume is judged only at the machine that owns it.
func (m *Machine) witnessDisk(e sim.Event) {
	d, log := &m.disks, m.world.cfg.Log
	d.mu.Lock()
	defer d.mu.Unlock()
	e.Detail = "the other machine's volume"
	for name, drive := range d.present {
		if drive.Serial == e.Serial {
			e.Detail = name
		}
	}
	if e.Detail == timeline.Volume && m.Pair.sharesVolume.Load() {
		log.Add(m.Index, timeline.WrongDisk{Disk: e.Detail, AsIronic: true})
	}
	log.Add(m.Index, timeline.Saw(e))
	if e.System && e.Detail == timeline.DataDisk {
		d.present[timeline.RootDisk], d.present[timeline.DataDisk] = d.present[timeline.DataDisk], d.present[timeline.RootDisk]
		log.Add(m.Index, timeline.SystemMoved{})
	}
}

// atNextBoot delays a change, because no disk changes under a running kernel here.
func (m *Machine) atNextBoot(change func()) {
	m.disks.mu.Lock()
	defer m.disks.mu.Unlock()
	m.disks.nextBoot = append(m.disks.nextBoot, change)
}

// followBoots makes the changes that wait. A reset is reported before it has ended the agent, so they go on waiting then.
func (m *Machine) followBoots(kind sim.EventKind) {
	d := &m.disks
	var due []func()
	d.mu.Lock()
	if kind == sim.Boots && !d.ramdisk {
		due, d.nextBoot = d.nextBoot, nil
	}
	d.ramdisk = kind == sim.Boots
	d.mu.Unlock()
	for _, change := range due {
		change()
	}
}

func (m *Machine) swapNames() {
	d := &m.disks
	d.swapped = !d.swapped
	m.world.farm.SwapDrives(m.Index, d.swaps[0], d.swaps[1])
	m.world.cfg.Log.Add(m.Index, timeline.Renamed{Disks: [2]string{d.first[d.swaps[0]].Name, d.first[d.swaps[1]].Name}, Swapped: d.swapped})
}

// spareFor returns an empty disk of the same kind. The caller holds the lock.
func (m *Machine) spareFor(old agents.Drive) agents.Drive {
	m.disks.spares++
	old.Partitions, old.Boots = 0, false
	return m.numbered(old, len(m.disks.first)+m.disks.spares)
}

func (m *Machine) replaceDisk(name string) {
	d := &m.disks
	d.mu.Lock()
	old := d.present[name]
	spare := m.spareFor(old)
	d.present[name], d.removed = spare, append(d.removed, old)
	d.mu.Unlock()

	listed := m.world.farm.Look(m.Index).Drives
	k := slices.IndexFunc(listed, func(drive agents.Drive) bool { return drive.Serial == old.Serial })
	spare.Name = listed[k].Name
	m.world.farm.ReplaceDrive(m.Index, k, spare)
	m.world.cfg.Log.Add(m.Index, timeline.Replaced{Disk: name})
	m.Pair.changes.Add(1)
}

// mapVolume maps the volume of the pair's first machine to this one too, or takes it away again.
func (m *Machine) mapVolume() {
	shared := !m.Pair.sharesVolume.Load()
	m.Pair.sharesVolume.Store(shared)
	if shared {
		m.world.farm.AttachDrive(m.Index, m.Pair.volume())
	} else {
		m.world.farm.DetachLastDrive(m.Index)
	}
	m.Pair.Note(timeline.Fault{Of: "SAN", Text: fmt.Sprintf("machine %d has the volume too: %t", m.Index, shared)})
}
