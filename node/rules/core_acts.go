// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"ferrite/node"
	"ferrite/node/gate"
)

// effectActs returns the acts of an effect of an operation.
func effectActs(p *node.Policy, d node.Drivers, n *node.Node, i *node.Intent, e node.Effect) gate.Acts {
	acts := commandActs(p, d, n, i, e)
	// Such a power action is older than the doubt, which would have refused it.
	preparesRestart := preparesPower(i) && (i.Target.IsReboot() || e.Kind == node.SetBoot)
	// The return to the instance after an abort is the last step of its service, although the node is active already.
	returns := !i.MovesState() && i.EndsInInstance()
	goesOn := (i.MovesState() || returns) && i.Advances(e)
	preparesReturn := returns && i.Pending(node.PartOff) // no look at the machine would precede its power-off
	if preparesRestart || goesOn || preparesReturn {
		acts |= gate.Resumes
	}
	return acts
}

func commandActs(p *node.Policy, d node.Drivers, n *node.Node, i *node.Intent, e node.Effect) gate.Acts {
	switch {
	case !node.Commands(e):
		return gate.Reads
	case e.Kind == node.DrivePower:
		return e.Act.Acts()
	case e.Kind == node.SetBoot && len(i.Steps) > 0: // a flow sets the boot mode and secure boot together with the device
		return gate.SetsBoot | gate.Configures
	case e.Kind == node.SetBoot:
		return gate.SetsBoot
	case e.Kind == node.RunStep:
		return p.StepActs(d, n, e.Step, i.Agent && node.AgentSteps[e.Step.Name()] != nil)
	case e.Kind == node.CallPassthru:
		method, _ := d.Of(n, "vendor").PassthruMethod(e.Step.Step)
		return method.Acts.Declared()
	case i.MovesState(): // a flow has no other kind of command
		return gate.All
	default:
		return operations[i.Verb].acts.Declared()
	}
}
