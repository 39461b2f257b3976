// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
	"strings"
	"time"
)

// StepPart is one action of a step. It has its own phase in the log, so a conductor that takes over can resume there. The zero part is run
// by the step's driver or by the agent.
type StepPart struct {
	Name    string        // of its phase, for display
	Power   PowerState    // power state to set
	Grace   time.Duration // power: how long it may take to get there by itself
	Boot    string        // boot device to set
	Persist bool          // boot: set it persistently
	Waits   Wait          // nothing is done: the operation waits for this
	Step    *StepSpec     // a driver runs this step of ours, which needs no agent

	Soft     bool // power off: the system is asked to shut down, and its power is never cut
	Optional bool // the flow goes on if it fails
	Checks   bool // it reads boot settings back, and is skipped unless the flow has changed them
	Declared bool // it is not in coreParts, so Intent.Part does not count it
}

// Runs reports whether it is left to the step's driver or the agent.
func (p StepPart) Runs() bool { return p.Power == "" && p.Boot == "" && p.Waits == "" && p.Step == nil }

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
	PartRun           = "run"
	PartLoader        = "loader"
	PartTell          = "tell"
	PartOff           = "off"
	PartShutdown      = "shutdown"
	PartOn            = "on"
	PartDisk          = "disk"
	PartNet           = "net"
	PartNetAlways     = "net always"
	PartAgent         = "agent"
	PartHold          = "hold"
	PartWait          = "wait"
	PartImage         = "image"
	PartCards         = "cards"
	PartCheckAgent    = "check agent"
	PartCheckInstance = "check instance"
	PartISO           = "iso"
	PartToken         = "token"
	PartInsert        = "insert"
	PartCD            = "cd"
	PartCDAlways      = "cd always"
	PartEject         = "eject"
	PartSoftOff       = "soft off"
	PartDiskNext      = "disk next"

	PartInstallerBoot = "installer boot"
	PartInstallerCall = "installer call"
	PartInstallerEnd  = "installer end"
)

// CoreParts are the conductor's own parts, by their identifiers.
var CoreParts = map[string]StepPart{
	PartRun:           {},
	PartLoader:        {Name: "boot loader"},
	PartTell:          {Name: "tell the agent"},
	PartOff:           {Name: "power off", Power: PowerOff},
	PartShutdown:      {Name: "power off", Power: PowerOff, Grace: agentGrace},
	PartOn:            {Name: "power on", Power: PowerOn},
	PartDisk:          {Name: "boot from the disk", Boot: "disk", Persist: true},
	PartNet:           {Name: "boot from the network", Boot: "pxe"},
	PartNetAlways:     {Name: "boot from the network", Boot: "pxe", Persist: true}, // an instance in memory needs it at every restart
	PartCD:            {Name: "boot from the CD", Boot: MediaCD},
	PartCDAlways:      {Name: "boot from the CD", Boot: MediaCD, Persist: true},
	PartAgent:         {Name: "wait for the agent", Waits: WaitAgent},
	PartHold:          {Name: "hold", Waits: WaitPerson},
	PartWait:          {Name: "wait", Waits: WaitTime},
	PartImage:         {Step: &StepSpec{Step: StepImage}},
	PartCards:         {Name: "list the network cards", Step: &ListCardsStep},
	PartCheckAgent:    bootCheck(false),
	PartCheckInstance: bootCheck(true),
	PartISO:           driverPart("boot", StepMakeISO),
	PartToken:         driverPart("boot", StepToken),
	PartInsert:        driverPart("boot", StepInsert),
	PartEject:         driverPart("boot", StepEject),
	PartSoftOff:       {Name: "soft power off", Power: PowerOff, Soft: true},
	PartDiskNext:      {Name: "boot from the disk next time", Boot: "disk", Persist: true, Optional: true}, // some BMCs refuse it until a kernel runs
	PartInstallerBoot: {Name: "wait for its boot", Waits: WaitInstallerBoot},
	PartInstallerCall: {Name: "wait for its call", Waits: WaitInstallerCall},
	PartInstallerEnd:  {Name: "wait", Waits: WaitInstallerEnd},
}

func driverPart(kind, step string) StepPart {
	return StepPart{Name: step, Step: &StepSpec{Interface: kind, Step: step}}
}

// bootCheck ends a step that boots an agent or the instance. It is skipped unless the flow has changed boot settings.
func bootCheck(instance bool) StepPart {
	check := &StepSpec{Interface: "management", Step: StepCheckBoot, Args: map[string]any{ForInstance: instance}, Kept: true}
	return StepPart{Name: "check boot mode and secure boot", Step: check, Checks: true}
}

// partNamed returns the part that an identifier stands for. Any other than our own is interface.step, and goes to that driver, which
// fails the flow if it lacks the step.
func partNamed(id string) StepPart {
	p, ours := CoreParts[id]
	if !ours {
		kind, step, _ := strings.Cut(id, ".")
		p = driverPart(kind, step)
		p.Declared = true
	}
	return p
}

// A template lists the parts and hook points of a step. A record of 0.2.0 has no plan, and gives its place in a step by a count of our
// own parts, so their order must stay.
var (
	run             = []string{PartRun}
	bootAgent       = []string{PrepareBoot, PartOff, BeforeRamdisk, LoadRamdisk, PartNet, PartOn, PartAgent, PartCheckAgent}
	runAndBootAgent = slices.Concat(run, bootAgent)
	bootFromNetwork = []string{PrepareBoot, PartOff, BeforeInstance, LoadRamdisk, PartNetAlways, PartOn, PartCheckInstance}
)

// BuiltInSteps are steps that the conductor does itself, whatever drivers a node has (spec flows.md section 2).
var BuiltInSteps = map[string][]string{
	"power_on":  {PartOn},
	"power_off": {PartOff},
	"reboot":    {PartOff, PartOn},
	"hold":      {PartHold},
	"wait":      {PartWait},
}

// SwitchesPower reports whether the step is a built-in one that switches a machine.
func (st StepSpec) SwitchesPower() bool {
	return slices.ContainsFunc(BuiltInSteps[st.Step], func(id string) bool { return CoreParts[id].Power != "" })
}

// Steps of our own around those that an agent does. Only flows of nodes whose drivers declare parts for them have the last five.
const (
	StepBoot     = "boot the agent"
	StepPlan     = "ask the agent for its steps" // its driver runs it
	StepEnd      = "end the agent"
	StepBack     = "boot the instance"
	StepStay     = "leave the ramdisk running"
	StepTearDown = "release the instance's resources"
	StepCleanUp  = "clean up after the failure"
	StepPowerOn  = "prepare the power on"

	StepAgentNext = "boot the agent next"
)

// AgentSteps are the templates of our own steps, and of the deploy steps in a flow with an agent.
var AgentSteps = map[string][]string{
	"." + StepBoot:                    bootAgent,
	"." + StepPlan:                    run,
	"." + StepImage:                   {PartImage},
	"." + StepEnd:                     {PartOff, AfterRamdisk},
	"." + StepBack:                    {PartOff, AfterRamdisk, BeforeInstance, PartDisk, PartOn, PartCheckInstance},
	"." + StepStay:                    {RamdiskStays},
	"." + StepTearDown:                {"deploy.tear_down", TearDown},
	"." + StepCleanUp:                 {AfterFailure},
	"." + StepAgentNext:               {PartNet},
	"." + StepRenewOptions:            {"network." + PartRenewOptions},
	"." + StepPowerOn:                 {BeforePowerOn},
	"." + StepBootInstaller:           {PrepareBoot, PartOff, BeforeRamdisk, LoadRamdisk, PartNet, PartOn, PartInstallerBoot},
	"." + StepRunInstaller:            {PartDiskNext, PartInstallerCall},
	"." + StepSettle:                  {PartInstallerEnd},
	"." + StepShutDown:                {PartSoftOff},
	"." + StepBootInstalled:           {AfterRamdisk, BeforeInstance, PartDisk, PartOn, PartCheckInstance},
	"deploy.deploy":                   bootAgent,
	"deploy.prepare_instance_boot":    {PartLoader, PartDisk},
	"deploy.tear_down_agent":          {PartTell, PartShutdown, AfterRamdisk},
	"deploy.switch_to_tenant_network": {BeforeInstance},
	"deploy.set_boot_to_disk":         {PartDisk},
	"deploy.boot_instance":            {PartOn, PartCheckInstance},
}

// template returns the template of a step.
func (i *Intent) template(st StepSpec) []string {
	switch own := AgentSteps[st.Name()]; {
	case st.OnChildren:
		return run
	case i.Netboot && (st.Step == StepBack || st.Is("deploy", "deploy")):
		return bootFromNetwork
	case st.Args[ForPortsArg] == true && i.Verb == VerbInspect:
		return []string{PartCards}
	case BuiltInSteps[st.Step] != nil && !st.Agent && st.Reboot: // see keepAgent
		return bootAgent
	case BuiltInSteps[st.Step] != nil && !st.Agent:
		return BuiltInSteps[st.Step]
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
	return !st.Agent && (st.Is("deploy", "take_over") || st.Is("deploy", "tear_down"))
}
