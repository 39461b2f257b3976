// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"fmt"
	"slices"

	"ferrite/node"
)

// cleanUpFirst makes a flow that boots no agent begin with the open clean-up of the network, because it has no other part that waits for
// the switch and removes our ports. It may start the machine, or make it available.
func (p *planner) cleanUpFirst(f *Flow) {
	c := p.n.CleanUp()
	mayBeBound := p.facts.Wiring.OwnPorts || c.Ports || c.Write != ""
	if mayBeBound && !f.Follows && !f.BootsAgent() {
		f.Steps = slices.Concat(p.drivers.HookStep(p.n, node.AfterFailure, node.StepCleanUp), f.Steps)
	}
}

// checkNetworkSteps refuses a step of the network interface that would fail after the machine has been taken down for it. Outside a
// service, it would put the machine into its tenant's networks too early.
func (p *planner) checkNetworkSteps(m node.SetProvision) {
	driver := p.drivers.Of(p.n, "network")
	for _, st := range slices.Concat(m.DeploySteps, m.CleanSteps, m.ServiceSteps) {
		runs := driver.Runs(st) && m.Event() == "service" && !st.OnChildren
		if st.Interface == "network" && node.BuiltInSteps[st.Step] == nil && !runs {
			p.report(ProblemSteps, "network", badSteps, fmt.Sprintf(
				"found step network.%.100s with network interface %q; the only such step is %s, in a service of a node with network interface \"neutron\"",
				st.Step, p.n.Interfaces["network"], node.StepReattach))
			return
		}
	}
}
