// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"slices"
	"time"

	"ferrite/internal/sim"
	"ferrite/node/gate"
)

// Stage is how far a BMC has come with an image.
type Stage int

// The stages.
const (
	Writing Stage = iota
	AwaitsBoot
	AwaitsRestart
)

// Task is a firmware update that has not ended.
type Task struct {
	Stage Stage
	OfBMC bool
	// Sender names who knows of it. "" = the records have lost it in a restore, so no rule can spare it.
	Sender string
}

const writeTime = 40 * time.Second

// Update gives the BMC an image for the component "bmc" or another one.
func (m *Machine) Update(component, sender string) {
	t := &Task{OfBMC: component == "bmc", Sender: sender}
	m.Tasks = append(m.Tasks, t)
	m.world.Did |= gate.Flashes
	if t.OfBMC {
		m.world.Did |= gate.ResetsBMC
	}
	switch {
	case t.OfBMC && m.AsksRestart:
		t.Stage = AwaitsRestart
	case !t.OfBMC && m.Stages:
		t.Stage = AwaitsBoot
	default:
		m.write(t)
	}
}

// Has reports whether one of the machine's tasks is in a stage.
func (m *Machine) Has(stage Stage) bool {
	return slices.ContainsFunc(m.Tasks, func(t *Task) bool { return t.Stage == stage })
}

func (m *Machine) write(t *Task) {
	t.Stage = Writing
	m.saw(sim.FlashBegins, "")
	m.world.After(writeTime, func() {
		at := slices.Index(m.Tasks, t)
		if at < 0 {
			return
		}
		m.Tasks = slices.Delete(m.Tasks, at, at+1)
		m.saw(sim.FlashEnds, "")
		if t.OfBMC && !m.AsksRestart && t.Sender != "" {
			m.RestartBMC()
		}
	})
}

// writeStaged begins the writes that wait for a boot, and returns how long they hold that boot up.
func (m *Machine) writeStaged() (delay time.Duration) {
	for _, t := range m.Tasks {
		if t.Stage == AwaitsBoot {
			m.write(t)
			delay = writeTime
		}
	}
	return delay
}

// breakWrites ends the writes under way, which can destroy the board.
func (m *Machine) breakWrites() {
	m.Tasks = slices.DeleteFunc(m.Tasks, func(t *Task) bool {
		if t.Stage == Writing && t.Sender != "" {
			m.saw(sim.FlashDestroyed, "")
		}
		return t.Stage == Writing
	})
}

// RestartBMC breaks the writes of all machines of the BMC, and begins those that have waited for it.
func (m *Machine) RestartBMC() {
	m.world.Did |= gate.ResetsBMC
	for _, other := range m.world.Machines {
		if other.BMC != m.BMC {
			continue
		}
		other.saw(sim.Commanded, "a restart")
		other.breakWrites()
		for _, t := range other.Tasks {
			if t.Stage == AwaitsRestart {
				other.write(t)
			}
		}
	}
}
