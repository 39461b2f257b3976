// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"slices"

	"ferrite/node"
	"ferrite/node/gate"
)

// RunsOnChildren reports whether a step of the flow runs on child nodes.
func (f *Flow) RunsOnChildren() bool {
	return slices.ContainsFunc(f.Steps, func(st node.StepSpec) bool { return st.OnChildren })
}

// StopsChild reports whether a step of the plan may stop the system of a child. Any step on it may, unless it only switches it on.
func (p *Plan) StopsChild(uuid string) bool {
	stops := func(st node.StepSpec) bool {
		reaches := st.OnChildren && (len(st.Children) == 0 || slices.Contains(st.Children, uuid))
		return reaches && st.Step != "power_on"
	}
	return slices.ContainsFunc(p.Flows, func(f Flow) bool { return slices.ContainsFunc(f.Steps, stops) })
}

// Plan is what a provision request would do to a node, and what it needs for that. The rules run it, and validate, dry runs and
// the checks at other servers read it, so none of them predicts a flow by itself (F1). It is not stored.
type Plan struct {
	Node     *node.Node // as the flow sees it: with the request's config drive and images, and the interface that installs the instance
	Flows    []Flow     // in order; a tear down is followed by a cleaning. None = the verb starts no flow
	Problems []Problem  // in the order in which they refuse the request
	Acts     gate.Acts  // what the flows do, besides what the verb declares
}

// Flow is one flow of a plan.
type Flow struct {
	Kind  node.FlowKind
	Steps []node.StepSpec // in order; those of the conductor itself have no interface
	Uses  []node.Use      // what it boots and installs
	Files []node.File     // all that those uses and its steps fetch
	Parts []node.HookPart // what the network, storage and boot drivers may add to its steps
	Notes []string        // for the node's history

	Warnings []string // for a dry run: what may fail a step, and is not known

	OnDisks []DiskStep // what its steps, and those that the stock agent adds, do to the disks

	UnmatchedSkips bool // an entry of skip_block_devices matches no disk of the inventory, and that is not allowed

	AgentAdds bool // the agent adds the steps to which it gives a priority
	Manual    bool // cleaning: the request gave the steps
	Returns   bool // manual cleaning: it takes an available node out, and returns it without another cleaning
	Runbook   bool // automated cleaning: a runbook gave the steps
	Switches  bool // the conductor switches the machine, even if it boots no agent
	Follows   bool // it is the cleaning after a tear down, which is planned again when it begins

	WithoutAgent bool // a manual cleaning or a service whose steps need no ramdisk
}

// BootsAgent reports whether the flow boots a ramdisk with an agent.
func (f *Flow) BootsAgent() bool {
	return slices.ContainsFunc(f.Uses, func(u node.Use) bool { return u == node.UseAgent || u == node.UseInspection || u == node.UseRescue })
}

// Flow returns the plan's flow of a kind; nil = it has none.
func (p *Plan) Flow(kind node.FlowKind) *Flow {
	for k := range p.Flows {
		if p.Flows[k].Kind == kind {
			return &p.Flows[k]
		}
	}
	return nil
}

// Refusal returns the error with which the plan's problems refuse its request; nil = none does.
func (p *Plan) Refusal() error {
	for _, problem := range p.Problems {
		if !problem.Deferred {
			return problem.refusal(p.Node)
		}
	}
	return nil
}

// For returns the plan of a provision request. It is pure, and does not ask whether the node's state allows the verb.
// env has the facts for that request.
func For(env node.Env, n *node.Node, m node.SetProvision) Plan {
	n = n.Clone()
	m.RecordImages(n)
	return planRecorded(env, n, m)
}

// planRecorded plans for a node that has the request's images already. It may change n.
func planRecorded(env node.Env, n *node.Node, m node.SetProvision) Plan {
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
func (p *planner) request(m node.SetProvision) {
	switch m.Event() {
	case "deploy", "rebuild":
		p.deployment(m)
	case "delete":
		p.tearDown()
		p.automatedCleaning(true)
	case "provide":
		if m.Uncleaned {
			p.n.AutomatedClean = new(false) // only in the planner's copy
		}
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
