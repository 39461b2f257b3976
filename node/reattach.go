// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"
)

// StepReattach is the service step in which a network driver unbinds the VIFs of a running instance, and binds them again.
const StepReattach = "reattach_networking"

// ServesTenant reports whether the machine is in its tenant's networks, and no flow will bind its VIFs before it is active again.
func (n *Node) ServesTenant() bool {
	switch n.ProvisionState {
	case Active, Rescue:
		return true
	case ServiceWait, ServiceHold, ServiceFailed:
		return !n.Paused.endsInInstance() && n.DriverInternalInfo[leftInRamdisk] != true
	default:
		return false
	}
}

// checkNetworkSteps refuses a step of the network interface that would fail after the machine has been taken down for it. Outside a
// service, it would put the machine into its tenant's networks too early.
func (p *planner) checkNetworkSteps(m SetProvision) {
	driver := p.drivers.Of(p.n, "network")
	for _, st := range slices.Concat(m.DeploySteps, m.CleanSteps, m.ServiceSteps) {
		runs := driver.Runs(st) && m.fsmEvent() == "service" && !st.OnChildren
		if st.Interface == "network" && builtIn[st.Step] == nil && !runs {
			p.report(ProblemSteps, "network", badSteps, fmt.Sprintf(
				"found step network.%.100s with network interface %q; the only such step is %s, in a service of a node with network interface \"neutron\"",
				st.Step, p.n.Interfaces["network"], StepReattach))
			return
		}
	}
}
