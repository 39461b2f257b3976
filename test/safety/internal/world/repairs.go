// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package world

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/google/uuid"

	"ferrite/internal/sim/agents"
	"ferrite/test/safety/internal/timeline"
)

// Repair makes an ordinary repair of an unattended machine, and returns which. notice waits until Ferrite has missed a dead BMC.
func (m *Machine) Repair(rnd *rand.Rand, notice func()) timeline.Repair {
	repair := Pick(rnd, timeline.Repairs...)
	label := fmt.Sprintf("R%dX%d", m.Index, rnd.Uint32())
	hasOneDisk := m.Disk(timeline.DataDisk).Serial == ""
	if repair.PullsDisk() && hasOneDisk {
		repair = timeline.NewDataDisk
	}
	m.world.cfg.Log.Add(m.Index, repair)

	if repair == timeline.DeadBoard {
		m.bmc().SetDead(true)
		defer m.bmc().SetDead(false)
		notice()
	}

	// A running machine could be a stranger's, unless it keeps a value that is its alone.
	relabels := repair == timeline.NewGUID || repair == timeline.NewSerial
	keepsValue := relabels && !m.relabelled && m.Pair.rackGUID == nil
	m.relabelled = m.relabelled || relabels
	if !keepsValue {
		m.world.cfg.Log.Add(m.Index, timeline.ShutDown{})
		m.bmc().SetPower(false)
	}

	switch repair {
	case timeline.NewBoard, timeline.DeadBoard:
		m.bmc().ReplaceBoard()
	case timeline.NewGUID:
		m.bmc().SetGUID(uuid.NewSHA1(uuid.NameSpaceOID, []byte(label)))
	case timeline.NewSerial:
		m.bmc().SetSerial(label)
	case timeline.NewRootDisk:
		m.replaceDisk(timeline.RootDisk)
	case timeline.NewDataDisk:
		if hasOneDisk {
			m.refillBay()
		} else {
			m.replaceDisk(timeline.DataDisk)
		}
	case timeline.LostRootDisk:
		m.pullDisk(timeline.RootDisk)
	case timeline.LostDataDisk:
		m.pullDisk(timeline.DataDisk)
	}
	return repair
}

// pullDisk takes out one of two disks. The other is the root disk then.
func (m *Machine) pullDisk(name string) {
	d := &m.disks
	d.mu.Lock()
	old := d.present[name]
	d.present[name] = d.present[timeline.DataDisk]
	delete(d.present, timeline.DataDisk)
	d.removed = append(d.removed, old)
	d.mu.Unlock()

	listed := m.world.farm.Look(m.Index).Drives
	m.world.farm.UnplugDrive(m.Index, slices.IndexFunc(listed, func(drive agents.Drive) bool { return drive.Serial == old.Serial }))
	m.world.cfg.Log.Add(m.Index, timeline.Replaced{Disk: name})
	m.world.cfg.Log.Add(m.Index, timeline.Pulled{})
}

// refillBay gives the machine an empty data disk again.
func (m *Machine) refillBay() {
	d := &m.disks
	d.mu.Lock()
	spare := m.spareFor(d.first[1])
	d.present[timeline.DataDisk] = spare
	d.mu.Unlock()

	m.world.farm.AttachDrive(m.Index, spare)
	m.world.cfg.Log.Add(m.Index, timeline.Replaced{Disk: timeline.DataDisk})
}
