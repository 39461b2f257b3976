// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/gate"
)

// This file says what requests, steps and effects declare to the gate (G1). Operations declare in their rows, and drivers in their Skills.

// RequestActs returns the acts of a power, provision or delete request. Without its plan, those of a provision request are the ones that
// every request with its verb has. A request that the node's state rules out does nothing.
func RequestActs(n *node.Node, m node.Msg, plan *flowplan.Plan) gate.Acts {
	request, provisions := m.(node.SetProvision)
	switch {
	case !provisions:
		return node.DeclaredActs(m)
	case !n.Allows(request):
		return gate.Reads
	case request.Event() == "abort":
		return abortActs(n)
	}
	acts := node.DeclaredActs(m)
	if request.Deploys() && n.Deployed() { // it follows a rebuild that has failed
		acts |= gate.EndsInstance
	}
	if plan != nil {
		acts |= plan.Acts
	}
	return acts
}

// abortActs returns the acts of an abort. It ends work, so it passes every protection, unless it boots the instance of a service again.
func abortActs(n *node.Node) gate.Acts {
	ofService := n.ProvisionState == node.ServiceFailed || node.FlowOfState[n.ProvisionState] == node.ServiceFlow
	if ofService && !n.Paused.OutlastsAbort() {
		return gate.Resumes
	}
	return gate.Reads
}

// originOf returns where an effect of an operation comes from.
func originOf(i *node.Intent, e node.Effect) gate.Origin {
	switch {
	case e.Act == node.PowerOn && reboots(i): // a refusal now would leave the machine off
		return gate.Finishing
	case i.Sync:
		return gate.PowerSync
	case i.Cleanup && !i.ChangesVIF():
		return gate.CleanUp
	case i.MovesState() || i.Verb == node.VerbSteps:
		return gate.Flow
	case e.Again:
		return gate.Resumed
	default:
		return gate.Accepted
	}
}

// reboots reports whether the operation has switched the machine off only to switch it on again.
func reboots(i *node.Intent) bool {
	if i.IsPowerAction() {
		return i.Target.IsReboot()
	}
	plainStep := len(i.Steps) > 0 && i.Steps[0].Step == node.RebootStep.Step && !i.Steps[0].Reboot
	return plainStep || i.RebootsForBMC()
}

// HarmOf says what a request would do to the machine, if that is in use. plan is nil unless it is known. A request that the node's state
// or its flag protected rules out is harmless.
func HarmOf(n *node.Node, m node.Msg, plan *flowplan.Plan) gate.Harm {
	if !n.InUse() {
		return gate.Harmless
	}
	acts := RequestActs(n, m, plan)
	_, switches := m.(node.SetPower)
	switch {
	case n.Protected && gate.Protected.Stops(gate.Own, gate.Operator, acts):
		return gate.Harmless
	case n.AwaitsAdoption() && gate.Enrolled.Stops(gate.Own, gate.Operator, acts):
		return gate.Harmless
	case switches && n.PowerState == node.PowerOff:
		return gate.Harmless
	case acts == gate.Forgets && n.Deployed() && !n.Maintenance:
		return gate.Harmless
	default:
		return acts.Harm()
	}
}
