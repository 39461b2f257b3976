// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"time"

	"ferrite/internal/sim"
	"ferrite/node/gate"
)

// Fault is what becomes of one command.
type Fault int

// The faults.
const (
	Sound      Fault = iota
	Refused          // it is not carried out, and the answer says so
	Lost             // it is not carried out, and there is no answer
	Unanswered       // it is carried out, and there is no answer
)

func (f Fault) String() string {
	return [...]string{"carries out", "refuses", "loses", "carries out and never answers"}[f]
}

// Arrives reports whether the command is carried out.
func (f Fault) Arrives() bool { return f == Sound || f == Unanswered }

// Silent reports whether its sender cannot tell that.
func (f Fault) Silent() bool { return f == Lost || f == Unanswered }

// Strike returns the fault, and disarms it.
func (f *Fault) Strike() Fault {
	armed := *f
	*f = Sound
	return armed
}

// Faults are those of the next command to each part of a machine.
type Faults struct {
	BMC, Agent, Switch Fault
	HoldsPower         bool          // the BMC accepts its next power-on or power-off, and carries it out late
	DeadUntil          time.Duration // the BMC answers nothing before then

	Busy          int   // so many power commands fail in a way after which a driver sends them again
	WhileBusy     Fault // Refused or Lost
	IgnoresButton bool  // the system ignores the next request to shut down
}

// holdTime is how long a BMC holds a command.
const holdTime = 90 * time.Second

// Hold puts a power command off if the BMC is to hold one, and reports whether it has.
func (m *Machine) Hold(command string, acts gate.Acts, do func(*Machine)) bool {
	if !m.Faults.HoldsPower {
		return false
	}
	m.Faults.HoldsPower = false
	m.world.Did |= acts
	for _, reached := range append(m.children(), m) {
		reached.saw(sim.Commanded, sim.HeldCommand+command)
	}
	m.world.After(holdTime, func() { do(m) })
	return true
}

// Dead reports whether the machine's BMC answers nothing now.
func (m *Machine) Dead() bool { return m.world.Now() < m.Faults.DeadUntil || m.Activates() }

// Activates reports whether the BMC is in the restart in which it writes its own image.
func (m *Machine) Activates() bool {
	for _, other := range m.world.Machines {
		for _, t := range other.Tasks {
			if other.BMC == m.BMC && other.AsksRestart && t.OfBMC && t.Stage == Writing {
				return true
			}
		}
	}
	return false
}

// NextCommand returns what becomes of a command to the BMC.
func (m *Machine) NextCommand() Fault {
	if m.Dead() {
		return Lost
	}
	return m.Faults.BMC.Strike()
}
