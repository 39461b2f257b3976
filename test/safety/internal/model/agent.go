// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"slices"
	"time"

	"ferrite/internal/sim"
)

// Agent is the agent of one boot.
type Agent struct {
	Token   string // "" = it has none, and obeys nobody
	Machine *Machine
	Disks   []*Disk // as it has found them

	node     string
	reports  bool // it has yet to deliver an inventory
	commands map[string]*Command
}

// Command is a step that an agent has begun.
type Command struct {
	Ended, Failed bool
	Disks         []*Disk // those that it destroys
}

const (
	heartbeatPause = 10 * time.Second
	commandTime    = 14 * time.Second
)

// Steps of the agent that do more than take time.
const (
	EraseStep = "erase_devices"
	WriteStep = "write_image"
	FailStep  = "example_fail"
)

func (m *Machine) startAgent(offer Offer) {
	m.saw(sim.RamdiskStarts, "agent")
	m.Agent = &Agent{Machine: m, Disks: slices.Clone(m.Disks), node: offer.Node, reports: offer.Program == Inspector, commands: map[string]*Command{}}
	m.later(time.Second, m.Agent.call)
}

// call makes the agent's next request, and plans the one after it.
func (a *Agent) call() {
	m := a.Machine
	if m.Agent != a {
		return
	}
	again := true
	if a.reports {
		a.reports = !m.site.Report(a.node, a)
	}
	if a.Token == "" && !a.reports {
		a.Token, again = m.site.LookUp(a.node)
	}
	if a.Token != "" {
		m.site.Heartbeat(a.node, a.Token)
	}
	if again {
		m.later(heartbeatPause, a.call)
	}
}

// Command returns the command with an ID; nil = this agent has never had it.
func (a *Agent) Command(id string) *Command { return a.commands[id] }

// Begin starts a step on some disks, unless the agent has had a command with that ID.
func (a *Agent) Begin(id, step string, disks []*Disk) {
	if a.commands[id] != nil {
		return
	}
	m, c := a.Machine, &Command{Disks: disks}
	a.commands[id] = c
	m.saw(sim.AgentCommanded, step)
	for _, d := range disks {
		if step == WriteStep {
			m.writeImage(d)
		} else {
			m.wipe(d)
		}
	}
	m.later(commandTime, func() {
		if m.Agent != a {
			return
		}
		c.Ended, c.Failed = true, step == FailStep || step == WriteStep && disks == nil
		m.HasSystem = m.HasSystem || step == WriteStep && !c.Failed
		m.site.Heartbeat(a.node, a.Token)
	})
}

// Restart replaces the agent's process by one that has forgotten its token and its commands.
func (a *Agent) Restart() { a.Machine.startAgent(Offer{Program: Worker, Node: a.node}) }
