// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "ferrite/node/gate"

// Deployed reports whether the node has an instance. One in state error has it too, because its teardown has not finished.
func (n *Node) Deployed() bool {
	switch n.ProvisionState {
	case Active, ErrorState, Rescuing, RescueWait, Rescue, RescueFailed, Unrescuing, UnrescueFailed, Servicing, ServiceWait, ServiceHold, ServiceFailed:
		return true
	case Deploying, WaitCallBack, DeployHold, DeployFailed:
		return n.Reinstalls
	default:
		return false
	}
}

// keepUse runs in every commit. A machine stays in use through a rebuild, however that ends, because its other disks keep their data.
func (n *Node) keepUse(old *Node) {
	deploys := flowOf[n.ProvisionState] == deploying || n.ProvisionState == DeployFailed
	n.Reinstalls = deploys && old != nil && old.Deployed()
}

// InUse is the one definition of use (G2). It lasts from a deployment, an adoption or an enrolment as in use until the teardown. A first
// deployment that has failed was never in use.
func (n *Node) InUse() bool { return n.Deployed() || n.EnrolledInUse() }

// HarmOf says what a request would do to the machine, if that is in use. plan is nil unless it is known. A request that the node's state
// or its flag protected rules out is harmless.
func (n *Node) HarmOf(m Msg, plan *FlowPlan) gate.Harm {
	if !n.InUse() {
		return gate.Harmless
	}
	acts := n.RequestActs(m, plan)
	_, switches := m.(SetPower)
	switch {
	case n.Protected && gate.Protected.Stops(gate.Own, gate.Operator, acts):
		return gate.Harmless
	case n.AwaitsAdoption() && gate.Enrolled.Stops(gate.Own, gate.Operator, acts):
		return gate.Harmless
	case switches && n.PowerState == PowerOff:
		return gate.Harmless
	case acts == gate.Forgets && n.Deployed() && !n.Maintenance:
		return gate.Harmless
	default:
		return acts.Harm()
	}
}
