// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"

	"ferrite/node/gate"
)

// This file says what requests, steps and effects declare to the gate (G1). Operations declare in their rows, and drivers in their Skills.

// RequestActs returns the acts of a power, provision or delete request. Without its plan, those of a provision request are the ones that
// every request with its verb has. A request that the node's state rules out does nothing.
func (n *Node) RequestActs(m Msg, plan *FlowPlan) gate.Acts {
	request, provisions := m.(SetProvision)
	switch {
	case !provisions:
		return DeclaredActs(m)
	case !n.allows(request):
		return gate.Reads
	case request.fsmEvent() == "abort":
		return n.abortActs()
	}
	acts := DeclaredActs(m)
	if request.Deploys() && n.Deployed() { // it follows a rebuild that has failed
		acts |= gate.EndsInstance
	}
	if plan != nil {
		acts |= plan.Acts
	}
	return acts
}

// DeclaredActs returns what a power, provision or delete request does to any node. Other messages are left to the operation that they open.
func DeclaredActs(m Msg) gate.Acts {
	switch m := m.(type) {
	case SetPower:
		return m.Target.acts()
	case SetProvision:
		if v, known := verbs[m.Verb]; known {
			return v.Acts
		}
	case DeleteNode:
		return gate.Forgets
	}
	return gate.Reads
}

func (p PowerState) acts() gate.Acts {
	switch {
	case p.IsReboot():
		return gate.Reboots | gate.Starts
	case p.Final() == PowerOn:
		return gate.Starts
	case p.Final() == PowerOff:
		return gate.SwitchesOff
	default:
		return gate.Reads
	}
}

// abortActs returns the acts of an abort. It ends work, so it passes every protection, unless it boots the instance of a service again.
func (n *Node) abortActs() gate.Acts {
	ofService := n.ProvisionState == ServiceFailed || flowOf[n.ProvisionState] == servicing
	if ofService && !n.Paused.outlastsAbort() {
		return gate.Resumes
	}
	return gate.Reads
}

// planActs returns what the planned flows do besides what their verb declares.
func (p *planner) planActs(m SetProvision) gate.Acts {
	acts := gate.Reads
	if m.fsmEvent() == "provide" && !p.policy.ProvisionMaintenance { // maintenance then stops it like any other cleaning
		acts |= gate.Provisions
	}
	for k := range p.flows {
		f := &p.flows[k]
		if f.takesDown() {
			acts |= gate.TakesDown
		}
		if len(f.OnDisks) > 0 {
			acts |= gate.Erases
		}
		byAgent := slices.Contains(f.Uses, UseAgent)
		for _, st := range f.Steps {
			// A flow takes care of the network and of disable_power_off before it switches the machine, and OnDisks knows more than a step.
			acts |= p.drivers.StepActs(p.n, st, byAgent) &^ (gate.Starts | gate.SwitchesOff | gate.Reboots | gate.Erases)
		}
	}
	return acts
}

// anyOnMachine is what a step of a site's own agent may do. It runs on the machine, and cannot change the node's record.
const anyOnMachine = gate.MayCrash | gate.SetsBoot | gate.Configures | gate.Erases | gate.Flashes | gate.ResetsBMC

// StepActs returns what a step does to the node's own machine. byAgent says that an agent gets the steps that no driver runs elsewhere.
func (d Drivers) StepActs(n *Node, st StepSpec, byAgent bool) gate.Acts {
	driver := d.Of(n, st.Interface)
	row := driver.row(st)
	onBMC := driver.OutOfBand && row != nil
	switch {
	case st.OnChildren: // the gate of each child is asked
		return gate.Reads
	case builtIn[st.Step] != nil && !st.Agent:
		return builtInActs[st.Step]
	case st.Interface == "", st.is("network", StepDetachVIF):
		return gate.Reads
	case st.CallsService():
		return gate.Binds
	case st.Interface == "boot" && row == nil:
		return gate.SetsBoot
	case st.Agent, byAgent && !onBMC:
		return agentActs(st, row)
	case row == nil: // it fails, because nobody runs it
		return gate.Reads
	case row.Acts.Has(gate.Flashes) && st.mayFlashBMC():
		return row.Acts.Declared() | gate.ResetsBMC
	default:
		return row.Acts.Declared()
	}
}

var builtInActs = map[string]gate.Acts{
	"power_on": gate.Starts, "power_off": gate.SwitchesOff, "reboot": gate.Reboots | gate.Starts, "hold": gate.Reads, "wait": gate.Reads,
}

// agentActs returns the acts of a step in a flow with an agent. row is nil unless a driver declares the step.
func agentActs(st StepSpec, row *StepRow) gate.Acts {
	work, stock := stockSteps[st.name()]
	switch {
	case st.is("deploy", "tear_down_agent"): // the agent switches the machine off
		return gate.SwitchesOff
	case stock && work != 0:
		return gate.Erases
	case row != nil:
		return row.Acts.Declared()
	case st.Optional():
		return gate.Reads
	case stock, agentSteps[st.name()] != nil:
		return gate.Configures
	default:
		return anyOnMachine
	}
}

// mayFlashBMC reports whether a step that writes firmware may write the BMC's own, after which a BMC restarts by itself.
func (st StepSpec) mayFlashBMC() bool {
	components := st.components()
	if len(components) == 0 { // it is the follow-up for one image
		components = []string{str(st.Args["component"])}
	}
	return slices.Contains(components, "bmc") || slices.Contains(components, "")
}

// effectActs returns the acts of an effect of an operation.
func (d Drivers) effectActs(n *Node, i *Intent, e Effect) gate.Acts {
	acts := d.commandActs(n, i, e)
	// Such a power action is older than the doubt, which would have refused it.
	preparesRestart := i.preparesPower() && (i.Target.IsReboot() || e.Kind == SetBoot)
	// The return to the instance after an abort is the last step of its service, although the node is active already.
	returns := !i.movesState() && i.endsInInstance()
	goesOn := (i.movesState() || returns) && i.advances(e)
	preparesReturn := returns && i.pending(partOff) // no look at the machine would precede its power-off
	if preparesRestart || goesOn || preparesReturn {
		acts |= gate.Resumes
	}
	return acts
}

func (d Drivers) commandActs(n *Node, i *Intent, e Effect) gate.Acts {
	switch {
	case !Commands(e):
		return gate.Reads
	case e.Kind == DrivePower:
		return e.Act.acts()
	case e.Kind == SetBoot:
		return gate.SetsBoot
	case e.Kind == RunStep:
		return d.StepActs(n, e.Step, i.Agent && agentSteps[e.Step.name()] != nil)
	case e.Kind == CallPassthru:
		method, _ := d.Of(n, "vendor").PassthruMethod(e.Step.Step)
		return method.Acts.Declared()
	case i.movesState(): // a flow has no other kind of command
		return gate.All
	default:
		return operations[i.Verb].acts.Declared()
	}
}

// advances reports whether an effect takes a flow further into its work on the machine. A machine that only gets its power back, and the
// preparation of a file, are not disturbed by it.
func (i *Intent) advances(e Effect) bool {
	onlyReads := slices.Contains([]string{VerbAdopt, VerbVerify, VerbVerifySteps}, i.Verb) || i.Verb == VerbInspect && !i.Agent
	switch {
	case onlyReads || !Commands(e) || e.Step.PreparesFile():
		return false
	case e.Act == PowerOn:
		return i.pending(partAgent)
	default:
		return true
	}
}

// origin returns where an effect of an operation comes from.
func (i *Intent) origin(e Effect) gate.Origin {
	switch {
	case e.Act == PowerOn && i.reboots(): // a refusal now would leave the machine off
		return gate.Finishing
	case i.Sync:
		return gate.PowerSync
	case i.Cleanup && !i.ChangesVIF():
		return gate.CleanUp
	case i.movesState() || i.Verb == VerbSteps:
		return gate.Flow
	case e.Again:
		return gate.Resumed
	default:
		return gate.Accepted
	}
}

// reboots reports whether the operation has switched the machine off only to switch it on again.
func (i *Intent) reboots() bool {
	if i.IsPowerAction() {
		return i.Target.IsReboot()
	}
	plainStep := len(i.Steps) > 0 && i.Steps[0].Step == RebootStep.Step && !i.Steps[0].Reboot
	return plainStep || i.rebootsForBMC()
}
