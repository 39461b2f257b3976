// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"cmp"
	"time"

	"ferrite/internal/sim"
	"ferrite/node/gate"
)

// Site is what machines can ask of the conductors. A node is named by its UUID.
type Site interface {
	// Boot answers a boot from the network.
	Boot(m *Machine) Offer
	// Report delivers the inventory of an agent, and reports whether it need not be sent again.
	Report(node string, a *Agent) bool
	// LookUp returns the agent's token; "" = it gets none. again says that it may ask again.
	LookUp(node string) (token string, again bool)
	// Heartbeat delivers one.
	Heartbeat(node, token string)
	// Call delivers a call of an installer, and reports whether it was accepted.
	Call(node, secret string, finished bool) bool
}

// Program is something that a machine can boot.
type Program int

// The programs.
const (
	OwnDisk   Program = iota // nothing is offered, so the machine goes on to its disk
	Nothing                  // the machine is kept waiting
	Worker                   // an agent
	Inspector                // an agent that sends an inventory first
	Installer
)

// Offer is what a boot server or a CD gives to a machine.
type Offer struct {
	Program Program
	Node    string
	Secret  string // of an installer
	Unknown bool   // the machine's node has no port for its cards, so it could not be kept from its disk
}

const selfTestTime = 12 * time.Second

// SetBootDevice replaces the BMC's boot setting.
func (m *Machine) SetBootDevice(device string, persistent bool) {
	m.world.Did |= gate.SetsBoot
	m.nextBoot, m.usualBoot = device, ""
	if persistent {
		m.nextBoot, m.usualBoot = "", device
	}
}

// BootsDisk reports whether the BMC is set to boot from the disk every time.
func (m *Machine) BootsDisk() bool { return m.usualBoot == "disk" }

// Starting reports whether the machine is on, and runs neither its system nor an agent.
func (m *Machine) Starting() bool { return m.On && !m.RunsSystem && m.Agent == nil }

// SetCD changes the virtual CD; the zero Offer ejects it.
func (m *Machine) SetCD(cd Offer) {
	m.world.Did |= gate.SetsBoot
	m.cd = cd
}

// MissBoot notes why the present boot may go on to the disk, although nobody wants that.
func (m *Machine) MissBoot(why string) { m.saw(sim.BootServerLost, why) }

// start begins a boot. It uses up a boot device that was set for one time, however far it comes.
func (m *Machine) start() {
	device := cmp.Or(m.nextBoot, m.usualBoot)
	m.nextBoot, m.On = "", true
	m.boots++
	m.findDisks()
	m.saw(sim.Boots, device)
	m.later(selfTestTime+m.writeStaged(), func() { m.boot(device) })
}

func (m *Machine) boot(device string) {
	var offer Offer
	switch {
	case device == "cdrom":
		offer = m.cd
	case device == "pxe", m.triesCard:
		offer = m.site.Boot(m)
	}
	if offer.Unknown {
		m.MissBoot("its node has none of its cards")
	}
	switch offer.Program {
	case OwnDisk:
		m.bootDisk()
	case Worker, Inspector:
		m.startAgent(offer)
	case Installer:
		m.startInstaller(offer)
	case Nothing:
	}
}

func (m *Machine) bootDisk() {
	if m.HasSystem {
		m.RunsSystem = true
		m.saw(sim.SystemStarts, "")
	}
}
