// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"time"

	"ferrite/sim"
	"ferrite/test/safety/internal/timeline"
)

// Agent is the agent of one boot.
type Agent struct {
	Token string // "" = it has none, and obeys nobody

	machine  *Machine
	node     string
	reports  bool // it has yet to deliver an inventory
	commands map[string]*Command
}

// Command is a step that an agent has begun.
type Command struct{ Ended, Failed bool }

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
	m.Agent = &Agent{machine: m, node: offer.Node, reports: offer.Program == Inspector, commands: map[string]*Command{}}
	m.later(time.Second, m.Agent.call)
}

// call makes the agent's next request, and plans the one after it.
func (a *Agent) call() {
	m := a.machine
	if m.Agent != a {
		return
	}
	again := true
	if a.reports {
		a.reports = !m.site.Report(a.node)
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

// Begin starts a step, unless the agent has had a command with that ID.
func (a *Agent) Begin(id, step string) {
	if a.commands[id] != nil {
		return
	}
	m, c := a.machine, &Command{}
	a.commands[id] = c
	m.saw(sim.AgentCommanded, step)
	switch step {
	case EraseStep:
		m.Erase(timeline.RootDisk, timeline.DataDisk)
	case WriteStep:
		m.Erase(timeline.RootDisk)
	}
	m.later(commandTime, func() {
		if m.Agent != a {
			return
		}
		c.Ended, c.Failed = true, step == FailStep
		m.HasSystem = m.HasSystem || step == WriteStep
		m.site.Heartbeat(a.node, a.Token)
	})
}

// Restart replaces the agent's process by one that has forgotten its token and its commands.
func (a *Agent) Restart() { a.machine.startAgent(Offer{Program: Worker, Node: a.node}) }
