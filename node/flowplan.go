// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"

	"ferrite/node/gate"
)

// FlowPlan is what a provision request would do to a node, and what it needs for that. The rules run it, and validate, dry runs and
// the checks at other servers read it, so none of them predicts a flow by itself (F1). It is not stored.
type FlowPlan struct {
	Node     *Node         // as the flow sees it: with the request's config drive and images, and the interface that installs the instance
	Flows    []PlannedFlow // in order; a tear down is followed by a cleaning. None = the verb starts no flow
	Problems []Problem     // in the order in which they refuse the request
	Acts     gate.Acts     // what the flows do, besides what the verb declares
}

// FlowKind names a flow.
type FlowKind string

// The kinds of flows.
const (
	FlowDeploy   FlowKind = "deploy" // a rebuild, too
	FlowTearDown FlowKind = "tear down"
	FlowClean    FlowKind = "clean"
	FlowService  FlowKind = "service"
	FlowInspect  FlowKind = "inspect"
	FlowRescue   FlowKind = "rescue"
	FlowUnrescue FlowKind = "unrescue"
	FlowAdopt    FlowKind = "adopt"
)

// PlannedFlow is one flow of a plan.
type PlannedFlow struct {
	Kind  FlowKind
	Steps []StepSpec // in order; those of the conductor itself have no interface
	Uses  []Use      // what it boots and installs
	Files []File     // all that those uses and its steps fetch
	Parts []HookPart // what the network, storage and boot drivers may add to its steps
	Notes []string   // for the node's history

	Warnings []string // for a dry run: what may fail a step, and is not known

	OnDisks []DiskStep // what its steps, and those that the stock agent adds, do to the disks

	AgentAdds bool // the agent adds the steps to which it gives a priority
	Manual    bool // cleaning: the request gave the steps
	Returns   bool // manual cleaning: it takes an available node out, and returns it without another cleaning
	Runbook   bool // automated cleaning: a runbook gave the steps
	Switches  bool // the conductor switches the machine, even if it boots no agent
	Follows   bool // it is the cleaning after a tear down, which is planned again when it begins

	WithoutAgent bool // a manual cleaning or a service whose steps need no ramdisk
}

// Use is something that a flow boots or installs.
type Use string

// The uses of flows.
const (
	UseAgent      Use = "the deploy ramdisk"
	UseInspection Use = "the inspection ramdisk"
	UseRescue     Use = "the rescue ramdisk"
	UseImage      Use = "what the agent installs"
	UseInstance   Use = "a new instance that runs from memory"
	UseReturn     Use = "the instance that runs from memory, afterwards"
	UseNextStart  Use = "the instance that runs from memory, if the machine restarts"
	UseInstaller  Use = "an installer"
	UseFirmware   Use = "a firmware image"
)

// Interface returns the kind of interface whose driver knows the files of a use.
func (u Use) Interface() string {
	switch u {
	case UseInspection:
		return "inspect"
	case UseRescue:
		return "rescue"
	default:
		return "deploy"
	}
}

// BootsAgent reports whether the flow boots a ramdisk with an agent.
func (f *PlannedFlow) BootsAgent() bool {
	return slices.ContainsFunc(f.Uses, func(u Use) bool { return u == UseAgent || u == UseInspection || u == UseRescue })
}

// Flow returns the plan's flow of a kind; nil = it has none.
func (p *FlowPlan) Flow(kind FlowKind) *PlannedFlow {
	for k := range p.Flows {
		if p.Flows[k].Kind == kind {
			return &p.Flows[k]
		}
	}
	return nil
}

// Refusal returns the error with which the plan's problems refuse its request; nil = none does.
func (p *FlowPlan) Refusal() error {
	for _, problem := range p.Problems {
		if !problem.Deferred {
			return problem.refusal(p.Node)
		}
	}
	return nil
}

// PlanFor returns the plan of a provision request. It is pure, and does not ask whether the node's state allows the verb.
// env has the facts for that request.
func PlanFor(env Env, n *Node, m SetProvision) FlowPlan {
	n = n.Clone()
	m.recordImages(n)
	return planRecorded(env, n, m)
}

// planRecorded plans for a node that has the request's images already. It may change n.
func planRecorded(env Env, n *Node, m SetProvision) FlowPlan {
	p := newPlanner(&env, n)
	if p.checkLimits(m) {
		p.checkArguments(m)
		p.checkNetworkSteps(m)
		p.checkBanned(m)
		p.request(m)
	}
	p.planDisks()
	plan := p.result()
	plan.Acts = p.planActs(m)
	return plan
}

// request plans the flows of a verb.
func (p *planner) request(m SetProvision) {
	switch m.fsmEvent() {
	case "deploy", "rebuild":
		p.deployment(m)
	case "delete":
		p.tearDown()
		p.automatedCleaning(true)
	case "provide":
		p.automatedCleaning(false)
	case "clean":
		p.manualCleaning(m)
	case "service":
		p.service(m)
	case "inspect":
		p.inspection()
	case "rescue":
		p.rescue(m)
	case "unrescue":
		p.unrescue()
	case "adopt":
		p.adoption()
	}
}
