// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"time"

	"ferrite/internal/sim"
	"ferrite/node/gate"
	"ferrite/test/safety/internal/timeline"
)

// Traits are the ways in which machines differ.
type Traits struct {
	Stages           bool // its BMC writes a BIOS image at the next boot, and not at once
	AsksRestart      bool // its BMC writes its own image after a restart that it asks for; otherwise at once, and restarts by itself
	InstallerReboots bool // an installer ends with a reboot, and not with a power-off
	HidesBMC         bool // its agent cannot read the BMC's address
}

// Machine is one computer.
type Machine struct {
	Traits
	Index  int
	BMC    int      // machines with the same number share one
	Parent *Machine // it has its power from there; nil = it has its own supply

	Address string // of its BMC
	Slot    int    // among the machines of that BMC
	Board   Board
	Cards   []string // their MAC addresses, in the order of a boot
	Disks   []*Disk  // in the order of their names
	Volume  *Disk    // its own; nil = it has none

	Moved      bool // its address or its cards have changed
	Repaired   bool // its board or its serial number has changed
	HasNewDisk bool
	Renames    int // by how many places the names of its disks move in each boot

	On         bool
	RunsSystem bool   // the one on its disk
	HasSystem  bool   // its root disk can be booted
	Agent      *Agent // nil = none runs
	Finishing  bool   // an installer has made its last call, and still writes
	ShutsDown  bool   // its system has heeded the power button
	Tasks      []*Task
	Port       Port
	Faults     Faults

	world     *World
	site      Site
	boots     int    // counts starts and stops, each of which ends what the machine had planned
	nextBoot  string // the boot device for one start; "" = none
	usualBoot string // that of all others; "" = none was set, so the disk boots
	cd        Offer
	triesCard bool // a card that was moved in asks the network before the disk boots
}

const shutdownTime = 4 * time.Second

func (m *Machine) saw(kind sim.EventKind, detail string) {
	m.world.Log(m, timeline.Saw{Machine: m.Index, Kind: kind, Detail: detail})
}

// later schedules something that the present boot does.
func (m *Machine) later(wait time.Duration, do func()) {
	boot := m.boots
	m.world.After(wait, func() {
		if m.boots == boot {
			do()
		}
	})
}

// Install gives the machine a system that runs, as if it had been deployed before the story.
func (m *Machine) Install() {
	m.On, m.HasSystem, m.usualBoot = true, true, "disk"
	m.saw(sim.Boots, "disk")
	m.bootDisk()
}

// SwitchOn starts the machine, if it is off and can get power.
func (m *Machine) SwitchOn() {
	m.world.Did |= gate.Starts
	unpowered := m.Parent != nil && !m.Parent.On
	if !m.On && !unpowered {
		m.start()
	}
}

// SwitchOff cuts the power.
func (m *Machine) SwitchOff() {
	m.world.Did |= gate.SwitchesOff
	m.interrupt("power off")
	m.stop()
}

// AskToShutDown presses the power button. Only a running system heeds it.
func (m *Machine) AskToShutDown() {
	m.world.Did |= gate.SwitchesOff
	if m.Faults.IgnoresButton {
		m.Faults.IgnoresButton = false
		return
	}
	if m.RunsSystem || m.Agent != nil {
		m.interrupt("soft power off")
		m.ShutsDown = true
		m.later(shutdownTime, m.stop)
	}
}

// Reset restarts the machine, if it is on.
func (m *Machine) Reset() {
	m.world.Did |= gate.Reboots
	if m.On {
		m.interrupt("reset")
		m.halt()
		m.start()
	}
}

// Crash is what an NMI or a raw command may do to the running system.
func (m *Machine) Crash() {
	m.world.Did |= gate.MayCrash
	if m.On {
		m.saw(sim.Interrupted, timeline.NMI)
		m.breakWrites()
	}
}

// ShutDown is the tenant's own power-off.
func (m *Machine) ShutDown() {
	m.world.Log(m, timeline.ShutDown{})
	m.stop()
}

// RebootByItself restarts the machine without a command.
func (m *Machine) RebootByItself() {
	m.saw(sim.Reboots, "")
	m.halt()
	m.start()
}

// children returns the machines that have their power from this one.
func (m *Machine) children() (fed []*Machine) {
	for _, other := range m.world.Machines {
		if other.Parent == m {
			fed = append(fed, other)
		}
	}
	return fed
}

// interrupt records that a command takes the power from the machine, and so from its children.
func (m *Machine) interrupt(command string) {
	if !m.On {
		return
	}
	m.saw(sim.Interrupted, command)
	for _, child := range m.children() {
		child.interrupt(command + " of its parent")
	}
}

// halt ends all that the machine runs.
func (m *Machine) halt() {
	m.breakWrites()
	m.boots++
	m.ShutsDown = false
	m.RunsSystem, m.Agent, m.Finishing = false, nil, false
	for _, child := range m.children() {
		child.stop()
	}
}

func (m *Machine) stop() {
	if !m.On {
		return
	}
	m.halt()
	m.On = false
	m.saw(sim.GoesOff, "")
}
