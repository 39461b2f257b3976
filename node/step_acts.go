// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"

	"ferrite/node/gate"
)

// DeclaredActs returns what a power, provision or delete request does to any node. Other messages are left to the operation that they open.
func DeclaredActs(m Msg) gate.Acts {
	switch m := m.(type) {
	case SetPower:
		return m.Target.Acts()
	case SetProvision:
		if v, known := VerbTable[m.Verb]; known {
			return v.Acts
		}
	case DeleteNode:
		return gate.Forgets
	}
	return gate.Reads
}

// Acts returns what a request for the power state does.
func (p PowerState) Acts() gate.Acts {
	switch {
	case p.IsReboot():
		return gate.Reboots | gate.Starts
	case p.Final() == PowerOn:
		return gate.Starts
	case p.Final() == PowerOff:
		return gate.SwitchesOff
	default:
		return gate.Reads
	}
}

// anyOnMachine is what a step of a site's own agent may do. It runs on the machine, and cannot change the node's record.
const anyOnMachine = gate.MayCrash | gate.SetsBoot | gate.Configures | gate.Erases | gate.Flashes | gate.ResetsBMC

// StepActs returns what a step does to the node's own machine. byAgent says that an agent gets the steps that no driver runs elsewhere.
func (d Drivers) StepActs(n *Node, st StepSpec, byAgent bool) gate.Acts {
	driver := d.Of(n, st.Interface)
	row := driver.Row(st)
	onBMC := driver.OutOfBand && row != nil
	switch {
	case st.OnChildren: // the gate of each child is asked
		return gate.Reads
	case BuiltInSteps[st.Step] != nil && !st.Agent:
		return builtInActs[st.Step]
	case st.Interface == "", st.Is("network", StepDetachVIF):
		return gate.Reads
	case st.CallsService():
		return gate.Binds
	case st.Interface == "boot" && row == nil:
		return gate.SetsBoot
	case st.Agent, byAgent && !onBMC:
		return agentActs(st, row)
	case row == nil: // it fails, because nobody runs it
		return gate.Reads
	case row.Acts.Has(gate.Flashes):
		return row.Acts.Declared() | st.activationActs()
	default:
		return row.Acts.Declared()
	}
}

// StepActs is Drivers.StepActs with what the site has declared of its own steps. A harmless one counts like a stock step that leaves
// the disks alone. The acts of a step that Ferrite knows cannot be declared away.
func (p *Policy) StepActs(d Drivers, n *Node, st StepSpec, byAgent bool) gate.Acts {
	acts := d.StepActs(n, st, byAgent)
	if acts == anyOnMachine && slices.Contains(p.HarmlessSteps, st.Name()) {
		return gate.Configures
	}
	return acts
}

var builtInActs = map[string]gate.Acts{
	"power_on": gate.Starts, "power_off": gate.SwitchesOff, "reboot": gate.Reboots | gate.Starts, "hold": gate.Reads, "wait": gate.Reads,
}

// agentActs returns the acts of a step in a flow with an agent. row is nil unless a driver declares the step.
func agentActs(st StepSpec, row *StepRow) gate.Acts {
	work, stock := StockSteps[st.Name()]
	switch {
	case st.Is("deploy", "tear_down_agent"): // the agent switches the machine off
		return gate.SwitchesOff
	case stock && work != 0:
		return gate.Erases
	case row != nil:
		return row.Acts.Declared()
	case st.Optional():
		return gate.Reads
	case st.Is("deploy", "inject_files"), st.Is("deploy", "prepare_instance_boot"): // they write into the installed system
		return gate.Erases | gate.Configures
	case stock, AgentSteps[st.Name()] != nil:
		return gate.Configures
	default:
		return anyOnMachine
	}
}

// activationActs returns what a BMC may do unasked to put the step's images into effect. It restarts itself for its own image. For
// any other it may reboot the machine, as an iDRAC does if the image is to be applied at once.
func (st StepSpec) activationActs() (acts gate.Acts) {
	components := st.Components()
	if len(components) == 0 { // it is the follow-up for one image
		components = []string{Text(st.Args["component"])}
	}
	for _, component := range components {
		switch component {
		case "bmc":
			acts |= gate.ResetsBMC
		case "":
			acts |= gate.ResetsBMC | gate.Reboots
		default:
			acts |= gate.Reboots
		}
	}
	return acts
}

// Advances reports whether an effect takes a flow further into its work on the machine. A machine that only gets its power back, and the
// preparation of a file, are not disturbed by it.
func (i *Intent) Advances(e Effect) bool {
	switch {
	case i.onlyReads() || !Commands(e) || e.Step.PreparesFile():
		return false
	case e.Act == PowerOn:
		return i.Pending(PartAgent)
	default:
		return true
	}
}

func (i *Intent) onlyReads() bool {
	return slices.Contains([]string{VerbAdopt, VerbVerify, VerbVerifySteps}, i.Verb) || i.Verb == VerbInspect && !i.Agent
}

// WorksOnMachine reports whether the node has a flow, running or waiting, that does more than read its machine.
func (n *Node) WorksOnMachine() bool { return n.InFlow() && !n.FlowUnderWay().onlyReads() }
