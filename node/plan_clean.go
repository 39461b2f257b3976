// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"ferrite/internal/rootdevice"
)

// RequireCleaning is the key of driver_info that forbids skipping automated cleaning for lack of a ramdisk.
const RequireCleaning = "require_cleaning"

// expectsAgent reports whether an agent has run on the machine before, or default_deploy_interface or RequireCleaning asks for one.
// Without a ramdisk other nodes go through the states as in 0.1.0, and their history says so.
func (p *planner) expectsAgent() bool {
	n, usual := p.n, p.policy.Defaults["deploy"]
	isUsual := usual == n.Interfaces["deploy"] || usual == n.ConfiguredDeploy()
	return n.DriverInternalInfo[agentHeartbeat] != nil || isUsual || strings.EqualFold(fmt.Sprint(n.DriverInfo[RequireCleaning]), "true")
}

// tearDown plans the removal of the instance.
func (p *planner) tearDown() {
	f := p.begin(FlowTearDown)
	p.useParts(f, false)
	p.report(ProblemPower, "power", badPowerDriver, p.facts.PowerInvalid)
	installed := p.expectsAgent() && (p.drivers.Of(p.n, "deploy").Agent || !p.drivers.Serves(p.n, "deploy"))
	_, byInstaller := p.n.Installation()
	installed = installed || byInstaller
	if installed || p.agentWorks() || p.n.netboots() {
		f.Steps, f.Switches = []StepSpec{{Step: stepEnd}}, true // the instance ends, also if there is no ramdisk to clean after it
	} else if p.facts.Volumes.Used { // they are detached only from a machine that is off
		f.Steps = []StepSpec{{Interface: "power", Step: "power_off"}}
	}
	f.Steps = append(f.Steps, p.drivers.hookStep(p.n, TearDown, stepTearDown)...)
}

// automatedCleaning plans the cleaning that makes a machine available. It has no steps where it is off (spec fsm.json automated_clean).
func (p *planner) automatedCleaning(follows bool) {
	f, book := p.begin(FlowClean), p.facts.Runbook
	f.Follows = follows
	if !p.policy.AutoCleans(p.n) {
		p.useParts(f, false)
		p.cleanUpFirst(f)
		return
	}
	boots := !book.DisableRamdisk && p.agentWorks()
	p.useParts(f, boots)
	p.checkCleaner(book)
	steps := book.Steps
	if f.Runbook = book.Name != ""; f.Runbook {
		f.Notes = append(f.Notes, fmt.Sprintf("Automated cleaning runs runbook %s.", book.Name))
	} else {
		steps = p.driverCleanSteps()
	}
	f.Steps = f.allowed(p.policy.cleanBan(), steps)
	if boots {
		p.withAgent(f, stepEnd, uncleanable)
		f.AgentAdds = !f.Runbook
	}
	p.cleanUpFirst(f)
	p.useFirmware(f)
}

// checkCleaner refuses to make a machine available uncleaned where the operator expects a runbook or an agent to wipe it. Cleaning never
// falls back to other steps, which might leave what the runbook erases.
func (p *planner) checkCleaner(book CleaningRunbook) {
	if book.Name == "" && p.policy.CleanSource == cleanByRunbook {
		book.Invalid = "automated_cleaning_step_source is runbook, and no setting names one for this node: set automated_cleaning_runbook"
	}
	p.report(ProblemRunbook, "", uncleanable, book.Invalid)
	switch {
	case !p.drivers.Serves(p.n, "deploy"):
		if p.expectsAgent() || p.policy.Ramdisk {
			p.report(ProblemDriver, "deploy", noCleanDriver, p.drivers.unbuilt(p.n, "deploy"))
		}
	case !book.DisableRamdisk && p.drivers.Of(p.n, "deploy").Agent && p.expectsAgent():
		p.report(ProblemRamdisk, "boot", noCleanRamdisk, p.facts.RamdiskInvalid)
	}
}

// driverCleanSteps are the drivers' steps of automated cleaning, with the operator's overrides.
func (p *planner) driverCleanSteps() []StepSpec {
	if len(p.policy.CleanPriorities) == 0 {
		return p.facts.CleanSteps
	}
	steps := slices.Clone(p.facts.CleanSteps)
	for _, o := range p.policy.cleanOverrides() {
		steps = slices.DeleteFunc(steps, func(st StepSpec) bool { return st.Interface == o.Interface && st.Step == o.Step })
		if d := p.drivers.Of(p.n, o.Interface); o.Priority > 0 && d.Runs(o) && !d.Agent {
			steps = append(steps, o)
		}
	}
	return inOrder(steps)
}

// manualCleaning plans a cleaning with the steps of the request.
func (p *planner) manualCleaning(m SetProvision) {
	f, needsRamdisk := p.begin(FlowClean), p.drivers.BootsRamdisk(p.n, m)
	f.Steps, f.Manual, f.WithoutAgent = m.CleanSteps, true, !needsRamdisk
	p.useParts(f, needsRamdisk && p.agentWorks())
	p.report(ProblemPower, "power", plainly, p.facts.PowerInvalid)
	switch {
	case !p.agentWorks():
	case needsRamdisk:
		p.withAgent(f, stepEnd, badDeployInfo)
	case !m.DisableRamdisk:
		f.Steps = offAgain(p.n, f.Steps)
	}
	if p.n.TakesOut(m) {
		p.planReturn(f)
	}
	p.cleanUpFirst(f)
	p.useFirmware(f)
}

// service plans work on a machine that keeps its instance.
func (p *planner) service(m SetProvision) {
	f, needsRamdisk := p.begin(FlowService), p.drivers.BootsRamdisk(p.n, m)
	f.Steps = m.ServiceSteps
	p.useParts(f, needsRamdisk && p.agentWorks())
	inRamdisk := p.n.DriverInternalInfo[leftInRamdisk] == true || p.n.Paused.endsInInstance() // an earlier service has booted it
	f.WithoutAgent = !needsRamdisk && !inRamdisk
	switch {
	case needsRamdisk && p.agentWorks():
		p.withAgent(f, stepBack, badDeployInfo)
		p.checkRAIDTarget(m.ServiceSteps)
	case !needsRamdisk && inRamdisk:
		f.Steps, f.Switches = append(slices.Clone(f.Steps), StepSpec{Step: stepBack}), true
	}
	p.cleanUpFirst(f)
	p.useInstanceAgain(f, needsRamdisk)
	p.useFirmware(f)
}

// useInstanceAgain records the files of an instance that runs from memory. certain says that the flow takes it down.
func (p *planner) useInstanceAgain(f *PlannedFlow, certain bool) {
	switch {
	case !p.n.RunsFromRamdisk():
	case certain:
		p.use(f, UseReturn)
	default:
		p.use(f, UseNextStart)
	}
}

// withAgent wraps the steps of a cleaning or service in a boot of the agent; end says what happens to the machine afterwards. The agent
// must be able to boot, and must know which disks to spare.
func (p *planner) withAgent(f *PlannedFlow, end string, w wording) {
	f.Steps = slices.Concat([]StepSpec{{Step: stepBoot}, {Step: StepPlan}}, f.Steps, []StepSpec{{Step: end}})
	p.use(f, UseAgent)
	_, skips := rootdevice.ParseSkipList(p.n.Properties[rootdevice.SkipKey])
	p.report(ProblemBoot, "boot", w, cmp.Or(errorText(p.drivers.CheckBootMode(p.n)), errorText(skips), p.checks.AgentFiles(p.n)))
	p.needsPort(badDeployInfo)
}

// checkRAIDTarget refuses a step that is bound to fail once the instance has been taken down for it.
func (p *planner) checkRAIDTarget(steps []StepSpec) {
	builds := slices.ContainsFunc(steps, func(st StepSpec) bool { return st.is("raid", "create_configuration") && !st.OnChildren })
	realRAID := p.drivers.Serves(p.n, "raid") && !p.drivers.Of(p.n, "raid").Pretends
	if builds && realRAID && len(p.n.TargetRaidConfig) == 0 {
		p.report(ProblemSteps, "raid", plainly, fmt.Sprintf("Step raid.create_configuration needs a target RAID configuration, and node %s has none: "+
			"set one with baremetal node set --target-raid-config.", p.n.UUID))
	}
}
