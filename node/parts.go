// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// part is one action of a step. It has its own phase in the log, so a conductor that takes over can resume there. The zero part is run
// by the step's driver or by the agent.
type part struct {
	name    string        // of its phase, for display
	power   PowerState    // power state to set
	grace   time.Duration // power: how long it may take to get there by itself
	boot    string        // boot device to set
	persist bool          // boot: set it persistently
	waits   Wait          // nothing is done: the operation waits for this
	step    *StepSpec     // a driver runs this step of ours, which needs no agent
}

// runs reports whether it is left to the step's driver or the agent.
func (p part) runs() bool { return p.power == "" && p.boot == "" && p.waits == "" && p.step == nil }

// Wait is what a paused operation waits for.
type Wait string

// What operations wait for.
const (
	WaitAgent  Wait = "the agent to boot"
	WaitTask   Wait = "the step to end"
	WaitTime   Wait = "its time"
	WaitPerson Wait = "somebody to unhold it"
)

// networkDevice is the boot device for a network boot, whatever the boot interface is called.
const networkDevice = "pxe"

// agentGrace is how long a machine may take to go off once its agent has been told to; then it is switched off.
const agentGrace = 30 * time.Second

var (
	run       = []part{{}}
	bootAgent = []part{
		{name: "power off", power: PowerOff},
		{name: "boot from the network", boot: networkDevice},
		{name: "power on", power: PowerOn},
		{name: "wait for the agent", waits: WaitAgent},
	}
)

// builtIn are steps that the conductor does itself, whatever drivers a node has (spec flows.md section 2).
var builtIn = map[string][]part{
	"power_on":  {{name: "power on", power: PowerOn}},
	"power_off": {{name: "power off", power: PowerOff}},
	"reboot":    {{name: "power off", power: PowerOff}, {name: "power on", power: PowerOn}},
	"hold":      {{name: "hold", waits: WaitPerson}},
	"wait":      {{name: "wait", waits: WaitTime}},
}

// Steps of our own around those that an agent does.
const (
	stepBoot = "boot the agent"
	StepPlan = "ask the agent for its steps" // its driver runs it
	stepEnd  = "end the agent"
	stepBack = "boot the instance"
)

// agentSteps are the conductor's parts of the steps in a flow with an agent.
var agentSteps = map[string][]part{
	"." + stepBoot: bootAgent, "." + StepPlan: run, "." + stepEnd: {{name: "power off", power: PowerOff}},
	"." + StepImage: {{step: &StepSpec{Step: StepImage}}},
	"." + stepBack: {
		{name: "power off", power: PowerOff}, {name: "boot from the disk", boot: "disk", persist: true}, {name: "power on", power: PowerOn},
	},
	"deploy.deploy":                   bootAgent,
	"deploy.prepare_instance_boot":    {{name: "boot loader"}, {name: "boot from the disk", boot: "disk", persist: true}},
	"deploy.tear_down_agent":          {{name: "tell the agent"}, {name: "power off", power: PowerOff, grace: agentGrace}},
	"deploy.switch_to_tenant_network": {},
	"deploy.set_boot_to_disk":         {{name: "boot from the disk", boot: "disk", persist: true}},
	"deploy.boot_instance":            {{name: "power on", power: PowerOn}},
}

// parts returns the parts of a step.
func (i *Intent) parts(st StepSpec) []part {
	parts := i.networkParts(st)
	if i.Media {
		parts = viaMedia(st, parts)
	}
	if i.ChecksBoot {
		return withBootCheck(st, parts)
	}
	return parts
}

// networkParts are the parts of a step on a machine that boots from the network.
func (i *Intent) networkParts(st StepSpec) []part {
	if st.OnChildren {
		return run
	}
	if i.Netboot && (st.Step == stepBack || st.is("deploy", "deploy")) {
		return bootFromNetwork
	}
	if st.Args[forPorts] == true && i.Verb == VerbInspect {
		return []part{{name: "list the network cards", step: &listCards}}
	}
	if p, ok := builtIn[st.Step]; ok && !st.Agent {
		if st.Reboot { // see keepAgent
			return bootAgent
		}
		return p
	}
	if i.Agent && !st.Agent {
		if p, ok := agentSteps[st.Interface+"."+st.Step]; ok {
			return p
		}
	}
	if st.Reboot {
		return append(slices.Clone(run), bootAgent...)
	}
	return run
}

// agentWorks reports whether an agent is to install and clean the node: its driver has one, and there is a ramdisk to boot it from.
func (s *step) agentWorks() bool {
	return s.env.Facts.Drivers.Of(s.n, "deploy").Agent && s.env.Facts.RamdiskInvalid == ""
}

// usesAgent reports whether an agent does the work of a flow.
func (s *step) usesAgent(f *flow) bool {
	if f.driver == "" {
		return s.agentWorks()
	}
	return s.env.Facts.Drivers.Of(s.n, f.driver).Agent
}

// part returns the operation's current part; false = its step is over.
func (i *Intent) part() (part, bool) {
	parts := i.parts(i.Steps[0])
	if i.Part >= len(parts) {
		return part{}, false
	}
	return parts[i.Part], true
}

// switches returns the power state that the flow's current part sets; "" = none.
func (i *Intent) switches() PowerState {
	if len(i.Steps) == 0 {
		return ""
	}
	p, _ := i.part()
	if i.StaysOn && p.power == PowerOff {
		return ""
	}
	return p.power
}

// BootsAgent reports whether the machine is to boot its agent now: it is being switched on for that, or is waited for.
func (n *Node) BootsAgent() bool {
	if cmp.Or(n.Paused, n.Intent).bootsAgentFromCD() {
		return true
	}
	if p := n.Paused; p != nil && p.Agent && (p.Waits == WaitAgent || p.Waits == WaitTask && !n.SkipsRamdisk()) { // it may have started by itself
		return true
	}
	i := n.Intent
	if i == nil || !i.Agent || len(i.Steps) == 0 {
		return false
	}
	if p, _ := i.part(); i.Steps[0].Agent && p.runs() { // likewise
		return true
	}
	heard := slices.IndexFunc(i.parts(i.Steps[0]), func(p part) bool { return p.waits == WaitAgent })
	return heard >= 0 && i.Part <= heard && i.Part >= heard-2
}

// nextStep returns the effect of the current part. For a wait or the flow's end it returns an empty effect, whose outcome decides.
func (s *step) nextStep(i *Intent) Effect {
	word := "step"
	if f := operations[i.Verb].flow; f != nil {
		word = f.steps
	}
	if len(i.Steps) == 0 {
		return Effect{Kind: None, Phase: word + " end", Class: Repeat}
	}
	st := i.Steps[0]
	name := cmp.Or(st.Interface+"."+st.Step, "")
	if st.Interface == "" {
		name = st.Step
	}
	p, ok := i.part()
	if p.boot == MediaCD {
		p.boot = cmp.Or(s.env.Facts.Drivers.Of(s.n, "boot").MediaDevice, p.boot)
	}
	if p.name != "" {
		name += ", " + p.name
	}
	e := Effect{Phase: fmt.Sprintf("%s %s (%d left)", word, name, len(i.Steps)), Class: Repeat}
	switch {
	case !ok || p.waits != "":
		e.Kind = None
	case p.step != nil:
		e.Kind, e.Step = RunStep, *p.step
	case i.StaysOn && p.power == PowerOff:
		e.Kind = None
	case i.StaysOn && p.power == PowerOn && s.n.PowerState == PowerOn && (st.Step != "power_on" || st.Reboot):
		e.Kind, e.Act, e.Class, e.Timeout = DrivePower, Rebooting, Once, s.env.Policy.ChangeTimeout
	case p.power != "":
		e.Kind, e.Act, e.Want, e.Read, e.Grace = DrivePower, p.power, p.power, true, p.grace
		e.Timeout = s.env.Policy.ChangeTimeout
	case p.boot != "" && s.bootDevice(st, p) == "":
		e.Kind = None
	case p.boot != "":
		e.Kind, e.Device, e.Persist = SetBoot, s.bootDevice(st, p), s.n.persistsBoot(p.persist)
	default:
		e.Kind, e.Step, e.Class = RunStep, st, s.env.Facts.Drivers.class(s.n, st)
	}
	return e
}

// persistsBoot applies driver_info's force_persistent_boot_device to a boot device that a flow sets. Any other value means Default.
func (n *Node) persistsBoot(planned bool) bool {
	switch strings.ToLower(fmt.Sprint(n.DriverInfo["force_persistent_boot_device"])) {
	case "always", "true":
		return true
	case "never":
		return false
	default:
		return planned
	}
}
