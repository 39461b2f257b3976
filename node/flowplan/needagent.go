// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"slices"

	"ferrite/node"
)

// expectsAgent reports whether work that needs the agent is refused without one (F5). That holds for every real machine. A node of
// fake-hardware goes through the states instead, unless an agent has run on it or the settings ask for one.
func (p *planner) expectsAgent() bool {
	n, usual := p.n, p.policy.Defaults["deploy"]
	hardware, _ := p.policy.Types.Find(n.Driver)
	isUsual := p.policy.PreferReal || usual == n.Interfaces["deploy"] || usual == n.ConfiguredDeploy()
	return !hardware.AnyEnabled || isUsual || n.DriverInternalInfo[node.AgentHeartbeatKey] != nil
}

// checkStandIn refuses a deploy interface "fake" that nobody has chosen (F5). The plan does not replace it, because it would then erase
// a machine whose record says that nothing does.
func (p *planner) checkStandIn(w wording) {
	if p.policy.HasUnchosenDeploy(p.n) {
		p.report(ProblemStandIn, "deploy", w, `its deploy interface "fake" writes and erases nothing, and only stood in for a missing ramdisk. `+
			`Name one (docs/guides/FIRST-RACK.md), and run "ferrite node set NODE deploy_interface=direct". To leave the disks alone, set it to "fake" again`)
	}
}

// checkAgentSteps refuses a manual cleaning or a service with a step of the agent, if there is no ramdisk. The other steps run without one.
func (p *planner) checkAgentSteps(steps []node.StepSpec, needsRamdisk bool) {
	byAgent := func(st node.StepSpec) bool {
		return node.BuiltInSteps[st.Step] == nil && !st.OnChildren && p.drivers.Of(p.n, st.Interface).Agent
	}
	if needsRamdisk && p.expectsAgent() && slices.ContainsFunc(steps, byAgent) {
		p.report(ProblemRamdisk, "boot", badSteps, p.facts.RamdiskInvalid)
	}
}

// blocksTearDown reports whether a problem of a cleaning refuses the tear down before it: the conductors have no way to clean such a node
// at all. Whatever else is wrong with the cleaning never keeps an instance from being removed, as in Ironic.
func (p *planner) blocksTearDown(kind ProblemKind) bool {
	if kind == ProblemRamdisk {
		return !p.endsWithoutAgent()
	}
	return kind == ProblemRunbook || kind == ProblemDriver || kind == ProblemStandIn
}

// endsWithoutAgent reports whether an instance can be ended without a ramdisk: it was deployed without one, or a failed tear down has
// already taken it from the record.
func (p *planner) endsWithoutAgent() bool {
	_, byInstaller := p.n.Installation()
	withoutDisk := p.n.RunsFromRamdisk() || p.n.RootVolume() != ""
	halfEnded := p.n.ProvisionState == node.ErrorState && len(p.n.InstanceInfo) == 0
	return byInstaller || withoutDisk || halfEnded
}
