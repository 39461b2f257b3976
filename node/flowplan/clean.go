// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"cmp"
	"fmt"
	"slices"

	"ferrite/node"
	"ferrite/node/rootdevice"
)

// planReturn completes the plan of such a cleaning. It ends with the machine off, like the one that has made the node available.
func (p *planner) planReturn(f *Flow) {
	f.Returns = true
	f.Notes = append(f.Notes, "The node is taken out for these steps, and is available again if they succeed.")
	if p.n.Reserved() {
		p.report(ProblemReserved, "", conflict, "The node is reserved for an instance: wait for its deployment, or remove its allocation or instance_uuid.")
	}
	if !f.BootsAgent() {
		off := p.n.Clone()
		off.PowerState = node.PowerOff
		f.Steps = offAgain(off, f.Steps)
	}
}

// tearDown plans the removal of the instance.
func (p *planner) tearDown() {
	f := p.begin(node.FlowTearDown)
	p.useParts(f, false)
	p.report(ProblemPower, "power", badPowerDriver, p.facts.PowerInvalid)
	installed := p.expectsAgent() && (p.drivers.Of(p.n, "deploy").Agent || !p.drivers.Serves(p.n, "deploy"))
	_, byInstaller := p.n.Installation()
	installed = installed || byInstaller || p.policy.HasUnchosenDeploy(p.n)
	if installed || p.agentWorks() || p.n.Netboots() {
		f.Steps, f.Switches = []node.StepSpec{{Step: node.StepEnd}}, true // the instance ends, also if there is no ramdisk to clean after it
	} else if p.facts.Volumes.Used { // they are detached only from a machine that is off
		f.Steps = []node.StepSpec{{Interface: "power", Step: "power_off"}}
	}
	f.Steps = append(f.Steps, p.drivers.HookStep(p.n, node.TearDown, node.StepTearDown)...)
}

// automatedCleaning plans the cleaning that makes a machine available. It has no steps where it is off (spec fsm.json automated_clean).
func (p *planner) automatedCleaning(follows bool) {
	f, book := p.begin(node.FlowClean), p.facts.Runbook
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
	f.Runbook = book.Name != ""
	if f.Runbook {
		f.Notes = append(f.Notes, fmt.Sprintf("Automated cleaning runs runbook %s.", book.Name))
	} else {
		steps = p.driverCleanSteps()
	}
	f.Steps = f.allowed(CleanBan(p.policy), steps)
	if boots {
		p.withAgent(f, node.StepEnd, uncleanable)
		f.AgentAdds = !f.Runbook
	}
	p.cleanUpFirst(f)
	p.useFirmware(f)
}

// AfterTearDown plans the cleaning that follows the finished tear down i.
func AfterTearDown(env node.Env, n *node.Node, i *node.Intent) Plan {
	p := newPlanner(&env, n)
	p.automatedCleaning(true)
	p.planDisks()
	if !env.Policy.AutoCleans(n) {
		return p.result()
	}
	p.report(ProblemBoot, "boot", uncleanable, i.CleaningFailure)
	return p.result()
}

// checkCleaner refuses to make a machine available uncleaned where a runbook or an agent is to wipe it. Cleaning never
// falls back to other steps, which might leave what the runbook erases.
func (p *planner) checkCleaner(book node.CleaningRunbook) {
	if book.Name == "" && p.policy.CleanSource == node.CleanByRunbook {
		book.Invalid = "automated_cleaning_step_source is runbook, and no setting names one for this node: set automated_cleaning_runbook"
	}
	p.report(ProblemRunbook, "", uncleanable, book.Invalid)
	if !book.DisableRamdisk {
		p.checkStandIn(uncleanable)
	}
	switch {
	case !p.drivers.Serves(p.n, "deploy"):
		if p.expectsAgent() {
			p.report(ProblemDriver, "deploy", noCleanDriver, unbuiltText(p.drivers, p.n, "deploy"))
		}
	case !book.DisableRamdisk && p.drivers.Of(p.n, "deploy").Agent && p.expectsAgent():
		p.report(ProblemRamdisk, "boot", noCleanRamdisk, p.facts.RamdiskInvalid)
	}
}

// driverCleanSteps are the drivers' steps of automated cleaning, with the operator's overrides.
func (p *planner) driverCleanSteps() []node.StepSpec {
	if len(p.policy.CleanPriorities) == 0 {
		return p.facts.CleanSteps
	}
	steps := slices.Clone(p.facts.CleanSteps)
	for _, o := range p.policy.CleanOverrides() {
		steps = slices.DeleteFunc(steps, func(st node.StepSpec) bool { return st.Interface == o.Interface && st.Step == o.Step })
		if d := p.drivers.Of(p.n, o.Interface); o.Priority > 0 && d.Runs(o) && !d.Agent {
			steps = append(steps, o)
		}
	}
	return node.InOrder(steps)
}

// manualCleaning plans a cleaning with the steps of the request.
func (p *planner) manualCleaning(m node.SetProvision) {
	f, needsRamdisk := p.begin(node.FlowClean), p.drivers.BootsRamdisk(p.n, m)
	f.Steps, f.Manual, f.WithoutAgent = m.CleanSteps, true, !needsRamdisk
	p.useParts(f, needsRamdisk && p.agentWorks())
	p.report(ProblemPower, "power", plainly, p.facts.PowerInvalid)
	p.checkAgentSteps(m.CleanSteps, needsRamdisk)
	switch {
	case !p.agentWorks():
	case needsRamdisk:
		p.withAgent(f, node.StepEnd, badDeployInfo)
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
func (p *planner) service(m node.SetProvision) {
	f, needsRamdisk := p.begin(node.FlowService), p.drivers.BootsRamdisk(p.n, m)
	f.Steps = m.ServiceSteps
	p.useParts(f, needsRamdisk && p.agentWorks())
	p.checkAgentSteps(m.ServiceSteps, needsRamdisk)
	inRamdisk := p.n.DriverInternalInfo[node.LeftInRamdiskKey] == true || p.n.Paused.EndsInInstance() // an earlier service has booted it
	f.WithoutAgent = !needsRamdisk && !inRamdisk
	switch {
	case needsRamdisk && p.agentWorks():
		p.withAgent(f, node.StepBack, badDeployInfo)
		p.checkRAIDTarget(m.ServiceSteps)
	case !needsRamdisk && inRamdisk:
		f.Steps, f.Switches = append(slices.Clone(f.Steps), node.StepSpec{Step: node.StepBack}), true
	}
	p.cleanUpFirst(f)
	p.useInstanceAgain(f, needsRamdisk)
	p.useFirmware(f)
}

// useInstanceAgain records the files of an instance that runs from memory. certain says that the flow takes it down.
func (p *planner) useInstanceAgain(f *Flow, certain bool) {
	switch {
	case !p.n.RunsFromRamdisk():
	case certain:
		p.use(f, node.UseReturn)
	default:
		p.use(f, node.UseNextStart)
	}
}

// withAgent wraps the steps of a cleaning or service in a boot of the agent; end says what happens to the machine afterwards. The agent
// must be able to boot, and must know which disks to spare.
func (p *planner) withAgent(f *Flow, end string, w wording) {
	f.Steps = slices.Concat([]node.StepSpec{{Step: node.StepBoot}, {Step: node.StepPlan}}, f.Steps, []node.StepSpec{{Step: end}})
	p.use(f, node.UseAgent)
	_, skips := rootdevice.ParseSkipList(p.n.Properties[rootdevice.SkipKey])
	p.report(ProblemBoot, "boot", w, cmp.Or(errorText(p.drivers.CheckBootMode(p.n)), errorText(skips), p.checks.AgentFiles(p.n)))
	p.needsPort(badDeployInfo)
}

// checkRAIDTarget refuses a step that is bound to fail once the instance has been taken down for it.
func (p *planner) checkRAIDTarget(steps []node.StepSpec) {
	builds := slices.ContainsFunc(steps, func(st node.StepSpec) bool { return st.Is("raid", "create_configuration") && !st.OnChildren })
	realRAID := p.drivers.Serves(p.n, "raid") && !p.drivers.Of(p.n, "raid").Pretends
	if builds && realRAID && len(p.n.TargetRaidConfig) == 0 {
		p.report(ProblemSteps, "raid", plainly, fmt.Sprintf("Step raid.create_configuration needs a target RAID configuration, and node %s has none: "+
			"set one with baremetal node set --target-raid-config.", p.n.UUID))
	}
}

// offAgain ends a cleaning that needs no ramdisk with the machine off, if the BMC's work may boot it: it is off now, or its BIOS is
// changed. Otherwise the system on its disk, which may be the last tenant's, would be left running.
func offAgain(n *node.Node, steps []node.StepSpec) []node.StepSpec {
	switches := func(st node.StepSpec) bool { return !st.OnChildren && st.SwitchesPower() }
	mayBoot := func(st node.StepSpec) bool {
		if _, ours := node.BuiltInSteps[st.Step]; ours || st.OnChildren {
			return false
		}
		return n.PowerState == node.PowerOff || st.Is("bios", "apply_configuration") || st.Is("bios", "factory_reset")
	}
	last := len(steps) - 1 // of those that boot or switch the machine
	for last >= 0 && !switches(steps[last]) && !mayBoot(steps[last]) {
		last--
	}
	if n.DisablePowerOff || last < 0 || switches(steps[last]) {
		return steps
	}
	return append(slices.Clone(steps), node.StepSpec{Interface: "power", Step: "power_off"})
}
