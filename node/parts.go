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

	soft     bool // power off: the system is asked to shut down, and its power is never cut
	optional bool // the flow goes on if it fails
	checks   bool // it reads boot settings back, and is skipped unless the flow has changed them
	declared bool // it is not in coreParts, so Intent.Part does not count it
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

// agentGrace is how long a machine may take to go off once its agent has been told to; then it is switched off.
const agentGrace = 30 * time.Second

// StepCheckBoot is the step in which a management driver reads boot mode and secure boot back after the boot that has applied them.
// Its argument ForInstance says that this boot starts the instance, and not an agent.
const (
	StepCheckBoot = "check_boot_settings"
	ForInstance   = "instance"
)

// Identifiers of the conductor's own parts. Plans store them, so they never change.
const (
	partRun, partLoader, partTell     = "run", "loader", "tell"
	partOff, partShutdown, partOn     = "off", "shutdown", "on"
	partDisk, partNet, partNetAlways  = "disk", "net", "net always"
	partAgent, partHold, partWait     = "agent", "hold", "wait"
	partImage, partCards              = "image", "cards"
	partCheckAgent, partCheckInstance = "check agent", "check instance"
	partISO, partToken, partInsert    = "iso", "token", "insert"
	partCD, partCDAlways, partEject   = "cd", "cd always", "eject"
	partSoftOff, partDiskNext         = "soft off", "disk next"

	partInstallerBoot, partInstallerCall, partInstallerEnd = "installer boot", "installer call", "installer end"
)

var coreParts = map[string]part{
	partRun:           {},
	partLoader:        {name: "boot loader"},
	partTell:          {name: "tell the agent"},
	partOff:           {name: "power off", power: PowerOff},
	partShutdown:      {name: "power off", power: PowerOff, grace: agentGrace},
	partOn:            {name: "power on", power: PowerOn},
	partDisk:          {name: "boot from the disk", boot: "disk", persist: true},
	partNet:           {name: "boot from the network", boot: "pxe"},
	partNetAlways:     {name: "boot from the network", boot: "pxe", persist: true}, // an instance in memory needs it at every restart
	partCD:            {name: "boot from the CD", boot: MediaCD},
	partCDAlways:      {name: "boot from the CD", boot: MediaCD, persist: true},
	partAgent:         {name: "wait for the agent", waits: WaitAgent},
	partHold:          {name: "hold", waits: WaitPerson},
	partWait:          {name: "wait", waits: WaitTime},
	partImage:         {step: &StepSpec{Step: StepImage}},
	partCards:         {name: "list the network cards", step: &listCards},
	partCheckAgent:    bootCheck(false),
	partCheckInstance: bootCheck(true),
	partISO:           driverPart("boot", StepMakeISO),
	partToken:         driverPart("boot", StepToken),
	partInsert:        driverPart("boot", StepInsert),
	partEject:         driverPart("boot", StepEject),
	partSoftOff:       {name: "soft power off", power: PowerOff, soft: true},
	partDiskNext:      {name: "boot from the disk next time", boot: "disk", persist: true, optional: true}, // some BMCs refuse it until a kernel runs
	partInstallerBoot: {name: "wait for its boot", waits: WaitInstallerBoot},
	partInstallerCall: {name: "wait for its call", waits: WaitInstallerCall},
	partInstallerEnd:  {name: "wait", waits: WaitInstallerEnd},
}

func driverPart(kind, step string) part {
	return part{name: step, step: &StepSpec{Interface: kind, Step: step}}
}

// bootCheck ends a step that boots an agent or the instance. It is skipped unless the flow has changed boot settings.
func bootCheck(instance bool) part {
	check := &StepSpec{Interface: "management", Step: StepCheckBoot, Args: map[string]any{ForInstance: instance}, Kept: true}
	return part{name: "check boot mode and secure boot", step: check, checks: true}
}

// partNamed returns the part that an identifier stands for. Any other than our own is interface.step, and goes to that driver, which
// fails the flow if it lacks the step.
func partNamed(id string) part {
	p, ours := coreParts[id]
	if !ours {
		kind, step, _ := strings.Cut(id, ".")
		p = driverPart(kind, step)
		p.declared = true
	}
	return p
}

// A template lists the parts and hook points of a step. A record of 0.2.0 has no plan, and gives its place in a step by a count of our
// own parts, so their order must stay.
var (
	run             = []string{partRun}
	bootAgent       = []string{PrepareBoot, partOff, BeforeRamdisk, LoadRamdisk, partNet, partOn, partAgent, partCheckAgent}
	runAndBootAgent = slices.Concat(run, bootAgent)
	bootFromNetwork = []string{PrepareBoot, partOff, BeforeInstance, LoadRamdisk, partNetAlways, partOn, partCheckInstance}
)

// builtIn are steps that the conductor does itself, whatever drivers a node has (spec flows.md section 2).
var builtIn = map[string][]string{
	"power_on":  {partOn},
	"power_off": {partOff},
	"reboot":    {partOff, partOn},
	"hold":      {partHold},
	"wait":      {partWait},
}

// switchesPower reports whether the step is a built-in one that switches a machine.
func (st StepSpec) switchesPower() bool {
	return slices.ContainsFunc(builtIn[st.Step], func(id string) bool { return coreParts[id].power != "" })
}

// Steps of our own around those that an agent does. Only flows of nodes whose drivers declare parts for them have the last five.
const (
	stepBoot     = "boot the agent"
	StepPlan     = "ask the agent for its steps" // its driver runs it
	stepEnd      = "end the agent"
	stepBack     = "boot the instance"
	stepStay     = "leave the ramdisk running"
	stepTearDown = "release the instance's resources"
	stepCleanUp  = "clean up after the failure"
	stepPowerOn  = "prepare the power on"

	stepAgentNext = "boot the agent next"
)

// agentSteps are the templates of our own steps, and of the deploy steps in a flow with an agent.
var agentSteps = map[string][]string{
	"." + stepBoot:                    bootAgent,
	"." + StepPlan:                    run,
	"." + StepImage:                   {partImage},
	"." + stepEnd:                     {partOff, AfterRamdisk},
	"." + stepBack:                    {partOff, AfterRamdisk, BeforeInstance, partDisk, partOn, partCheckInstance},
	"." + stepStay:                    {RamdiskStays},
	"." + stepTearDown:                {"deploy.tear_down", TearDown},
	"." + stepCleanUp:                 {AfterFailure},
	"." + stepAgentNext:               {partNet},
	"." + stepPowerOn:                 {BeforePowerOn},
	"." + stepBootInstaller:           {PrepareBoot, partOff, BeforeRamdisk, LoadRamdisk, partNet, partOn, partInstallerBoot},
	"." + stepRunInstaller:            {partDiskNext, partInstallerCall},
	"." + stepSettle:                  {partInstallerEnd},
	"." + stepShutDown:                {partSoftOff},
	"." + stepBootInstalled:           {AfterRamdisk, BeforeInstance, partDisk, partOn, partCheckInstance},
	"deploy.deploy":                   bootAgent,
	"deploy.prepare_instance_boot":    {partLoader, partDisk},
	"deploy.tear_down_agent":          {partTell, partShutdown, AfterRamdisk},
	"deploy.switch_to_tenant_network": {BeforeInstance},
	"deploy.set_boot_to_disk":         {partDisk},
	"deploy.boot_instance":            {partOn, partCheckInstance},
}

// template returns the template of a step.
func (i *Intent) template(st StepSpec) []string {
	switch own := agentSteps[st.name()]; {
	case st.OnChildren:
		return run
	case i.Netboot && (st.Step == stepBack || st.is("deploy", "deploy")):
		return bootFromNetwork
	case st.Args[forPorts] == true && i.Verb == VerbInspect:
		return []string{partCards}
	case builtIn[st.Step] != nil && !st.Agent && st.Reboot: // see keepAgent
		return bootAgent
	case builtIn[st.Step] != nil && !st.Agent:
		return builtIn[st.Step]
	case own != nil && !st.Agent && (i.Agent || st.Interface == ""):
		return own
	case st.Reboot:
		return runAndBootAgent
	default:
		return run
	}
}

// Optional reports whether the step has nothing to do if the deploy driver does not list it. A machine that an agent has installed keeps
// nothing on its conductor.
func (st StepSpec) Optional() bool {
	return !st.Agent && (st.is("deploy", "take_over") || st.is("deploy", "tear_down"))
}

// usesAgent reports whether an agent does the work of a flow.
func (s *step) usesAgent(f *flow) bool {
	if f.driver == "" {
		return s.env.Facts.agentWorks(s.n)
	}
	return s.env.Facts.Drivers.Of(s.n, f.driver).Agent
}

// place is the phase as errors name it: the step and its part, without the flow and the count that nextStep adds to keep phases distinct.
func (i *Intent) place() string {
	if len(i.Steps) == 0 {
		return i.Phase
	}
	name := strings.TrimPrefix(i.Steps[0].name(), ".")
	if p, _ := i.part(); p.name != "" {
		name += ", " + p.name
	}
	return name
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
	p, ok := i.part()
	if p.boot == MediaCD {
		p.boot = cmp.Or(s.env.Facts.Drivers.Of(s.n, "boot").MediaDevice, p.boot)
	}
	e := Effect{Phase: fmt.Sprintf("%s %s (%d left)", word, i.place(), len(i.Steps)), Class: Repeat}
	switch {
	case !ok || p.waits != "":
		e.Kind = None
	case p.step != nil:
		e.Kind, e.Step = RunStep, *p.step
	case i.StaysOn && p.power == PowerOff:
		e.Kind = None
	case i.StaysOn && p.power == PowerOn && s.n.PowerState == PowerOn && (st.Step != "power_on" || st.Reboot):
		e.Kind, e.Act, e.Class, e.Timeout = DrivePower, Rebooting, Once, s.env.Policy.ChangeTimeout
	case p.soft:
		e.Kind, e.Act, e.Want, e.Read, e.Timeout = DrivePower, SoftPowerOff, PowerOff, true, s.env.Policy.SoftTimeout
	case p.power != "":
		e.Kind, e.Act, e.Want, e.Read, e.Grace = DrivePower, p.power, p.power, true, p.grace
		if e.Timeout = s.env.Policy.ChangeTimeout; p.power == PowerOff && s.n.shutsDownFirst(i) {
			e.AskFor = s.env.Policy.SoftTimeout
		}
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
