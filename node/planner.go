// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"
)

// FlowChecks are the drivers' answers about what a plan uses. They do no IO. An empty text means that a check has passed.
type FlowChecks interface {
	// Files returns the files of a use.
	Files(n *Node, u Use) []File
	// Use says why the node's values do not suit a use.
	Use(n *Node, u Use) string
	// AgentFiles is the part of the check of UseAgent that judges the form of the files' names.
	AgentFiles(n *Node) string
	// Parts says why the network or storage driver would fail a flow.
	Parts(n *Node, kind string, flow FlowKind) string
}

// noChecks stands in for the drivers where the facts have none.
type noChecks struct{}

func (noChecks) Files(*Node, Use) []File              { return nil }
func (noChecks) Use(*Node, Use) string                { return "" }
func (noChecks) AgentFiles(*Node) string              { return "" }
func (noChecks) Parts(*Node, string, FlowKind) string { return "" }

// planner builds a FlowPlan. It makes no decision, and changes only its own copy of the node.
type planner struct {
	n       *Node
	policy  *Policy
	facts   *Facts
	drivers Drivers
	checks  FlowChecks

	flows    []PlannedFlow
	problems []Problem
}

func newPlanner(env *Env, n *Node) *planner {
	p := &planner{n: n, policy: &env.Policy, facts: &env.Facts, drivers: env.Facts.Drivers, checks: env.Facts.Checks}
	if p.checks == nil {
		p.checks = noChecks{}
	}
	return p
}

func (p *planner) result() FlowPlan { return FlowPlan{Node: p.n, Flows: p.flows, Problems: p.problems} }

// begin adds a flow. The pointer is valid until the next call.
func (p *planner) begin(kind FlowKind) *PlannedFlow {
	p.flows = append(p.flows, PlannedFlow{Kind: kind})
	return &p.flows[len(p.flows)-1]
}

// report adds a problem of the current flow, unless its reason is empty.
func (p *planner) report(kind ProblemKind, iface string, w wording, reason string) {
	if reason == "" {
		return
	}
	problem := Problem{Kind: kind, Interface: iface, Reason: reason, wording: w}
	if len(p.flows) > 0 {
		f := &p.flows[len(p.flows)-1]
		problem.Flow, problem.Deferred = f.Kind, f.Follows && !blocksTearDown[kind]
	}
	p.problems = append(p.problems, problem)
}

// blocksTearDown are the problems of a cleaning that refuse the tear down before it: the conductors have no way to clean such a node at
// all. Whatever else is wrong with the cleaning never keeps an instance from being removed, as in Ironic.
var blocksTearDown = map[ProblemKind]bool{ProblemRunbook: true, ProblemDriver: true, ProblemRamdisk: true}

// use records that a flow boots or installs something, and the files of that.
func (p *planner) use(f *PlannedFlow, u Use) {
	f.Uses = append(f.Uses, u)
	for _, file := range p.checks.Files(p.n, u) {
		file.Use = u
		f.Files = append(f.Files, file)
	}
}

// useFirmware records the images that a flow's steps hand to the BMC, and what their driver knows against them.
// What follows a hold may be provided during it.
func (p *planner) useFirmware(f *PlannedFlow) {
	for _, st := range f.Steps {
		if st.Step == "hold" {
			return
		}
		row := p.drivers.Of(p.n, st.Interface).row(st)
		if row == nil || st.OnChildren {
			continue
		}
		if row.Check != nil {
			v := row.Check(p.n, st.Args)
			if f.Warnings = append(f.Warnings, v.Warnings...); v.Refusal != "" {
				p.report(ProblemSteps, st.Interface, badSteps, "step "+st.name()+": "+v.Refusal)
			}
		}
		images, _ := st.Args[row.Downloads].([]any)
		for _, image := range images {
			if entry, _ := image.(map[string]any); str(entry["url"]) != "" {
				f.Files = append(f.Files, File{Use: UseFirmware, Key: "step " + st.name(), Value: str(entry["url"]), Reader: ByBMC})
			}
		}
	}
}

// agentWorks reports whether an agent is to install and clean the node: its driver has one, and there is a ramdisk to boot it from.
func (p *planner) agentWorks() bool { return p.facts.agentWorks(p.n) }

func (x *Facts) agentWorks(n *Node) bool {
	return x.Drivers.Of(n, "deploy").Agent && x.RamdiskInvalid == ""
}

// needsDriver reports a problem unless a driver serves the node's interface of a kind.
func (p *planner) needsDriver(kind string) {
	switch name := p.n.Interfaces[kind]; {
	case p.drivers.Serves(p.n, kind):
	case Absent(name):
		p.report(ProblemDriver, kind, unsupported, p.drivers.absent(p.n, kind))
	default:
		p.report(ProblemDriver, kind, plainly, p.drivers.unbuilt(p.n, kind))
	}
}

// needsPort reports a problem unless the boot server and the agent can recognize the machine.
func (p *planner) needsPort(w wording) {
	if p.facts.Portless {
		p.report(ProblemPort, "boot", w,
			"the node has no port: a machine that boots from the network is known by the address of its card. Wanted: baremetal port create MAC --node "+p.n.UUID)
	}
}

// useParts records the parts that drivers add to a flow. If they run, their drivers are asked whether they can.
func (p *planner) useParts(f *PlannedFlow, run bool) {
	f.Parts = p.drivers.hookParts(p.n)
	if run {
		for _, kind := range []string{"network", "storage"} {
			p.report(ProblemParts, kind, badPartsInfo, p.checks.Parts(p.n, kind, f.Kind))
		}
	}
	size := 0
	for _, part := range f.Parts {
		size += len(part.Interface + "." + part.Step)
	}
	if size > maxHookBytes && !f.Follows {
		p.report(ProblemParts, "", defect, fmt.Sprintf("The drivers of node %s declare parts whose names take %d bytes: wanted at most %d.", p.n.UUID, size, maxHookBytes))
	}
}

// checkLimits reports whether the steps of a request are within the limits. A deploy step with priority 0 never runs, so it does not count.
func (p *planner) checkLimits(m SetProvision) bool {
	steps := slices.Concat(m.CleanSteps, m.ServiceSteps)
	if m.Deploys() {
		steps = slices.DeleteFunc(slices.Concat(p.facts.Templates, m.DeploySteps), func(st StepSpec) bool { return st.Priority <= 0 })
	}
	err := CheckSteps(steps)
	p.report(ProblemSize, "", badSteps, errorText(err))
	return err == nil
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}
