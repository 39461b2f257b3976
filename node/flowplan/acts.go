// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"slices"

	"ferrite/node"
	"ferrite/node/gate"
)

// planActs returns what the planned flows do besides what their verb declares.
func (p *planner) planActs(m node.SetProvision) gate.Acts {
	acts := gate.Reads
	if m.Event() == "provide" && !p.policy.ProvisionMaintenance { // maintenance then stops it like any other cleaning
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
		byAgent := slices.Contains(f.Uses, node.UseAgent)
		wentOff := !f.WithoutAgent
		for _, st := range f.Steps {
			ofStep := p.policy.StepActs(p.drivers, p.n, st, byAgent)
			if !wentOff && ofStep.Has(gate.Flashes) {
				acts |= gate.FlashesAtOnce
			}
			wentOff = wentOff || ofStep.Has(gate.Cuts)
			// A flow takes care of the network and of disable_power_off before it switches the machine, and OnDisks knows more than a step.
			acts |= ofStep &^ (gate.Starts | gate.SwitchesOff | gate.Reboots | gate.Erases)
		}
	}
	return acts
}

// Resets describes what the flow's firmware updates do to the node's system; "" = they leave it as it is.
func (f *Flow) Resets(n *node.Node) string {
	reboots := func(st node.StepSpec) bool { return st.Flashes() && st.Restarts() }
	switch {
	case !slices.ContainsFunc(f.Steps, reboots):
		return ""
	case n.PowerState == node.PowerOff && f.Kind == node.FlowService:
		return "The update switches the machine on, and its system runs afterwards."
	case n.PowerState == node.PowerOff:
		return ""
	case n.DisablePowerOff:
		return "The update resets the machine without a shutdown, because disable_power_off is set."
	case f.BootsAgent() && f.Kind != node.FlowService:
		return ""
	default:
		return "The update asks the running system to shut down, and cuts its power if it has not within soft_power_off_timeout."
	}
}
