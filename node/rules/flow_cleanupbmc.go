// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"slices"

	"ferrite/node"
	"ferrite/node/gate"
)

// This file keeps a failed flow's power-off and eject in the open clean-up, until the node's own BMC has carried them out (S18).

const bmcHasFailed = "the BMC could not be used when the operation failed"

var leftWords = map[string]string{node.LeftOn: "the machine may still run: ", node.LeftCD: "the virtual CD may still be in its drive: "}

// leftBy returns what is left at the machine if the current phase of an operation fails; "" = nothing.
func leftBy(i *node.Intent) string {
	switch {
	case i.Switches() == node.PowerOff:
		return node.LeftOn
	case len(i.Steps) > 0 && i.Steps[0].Is("boot", node.StepEject):
		return node.LeftCD
	default:
		return ""
	}
}

// noteLeft records why something is left at the machine; why "" = it is not any more. Kind "" changes nothing.
func (s *step) noteLeft(kind, why string) {
	if kind == "" {
		return
	}
	c := s.n.CleanUp()
	if c.Finish(kind); why != "" {
		c.Fail(kind, leftWords[kind]+node.MaskURLs(why))
	}
	c.KeepIn(s.n, s.env.Now)
}

// putOffEject leaves the eject to the next try if the power-off before it has got no answer. It would lock the node as long again.
func (s *step) putOffEject(m node.Done) {
	i := s.n.Intent
	lostTouch := (m.Unknown || m.Taken) && m.State == node.PowerUnknown
	silent := m.ReadErr != "" || m.Err != "" && lostTouch
	ejectsNext := len(i.Steps) > 1 && i.Steps[1].Is("boot", node.StepEject)
	if silent && ejectsNext {
		s.noteLeft(node.LeftCD, cmp.Or(m.Err, m.ReadErr))
		i.Steps = slices.Concat(i.Steps[:1], i.Steps[2:])
	}
}

// pruneAtBMC drops what is done, and what a later request has overtaken. Hours may pass, so a machine in use is never switched off.
func (k *keeper) pruneAtBMC() {
	if !k.NeedsBMC() {
		return
	}
	n, old, f, i := k.n, k.old, &k.env.Facts, k.n.Intent
	outdated := n.Unread || old.Rev < f.Trust.Doubted // L6
	requested := i != nil && !i.Cleanup

	staysOn := n.InUse() || n.DisablePowerOff
	switchedAnew := requested && (i.IsPowerAction() && !i.Sync || i.Switches() != "")
	overtaken := switchedAnew || !hasFailed(n) || heldByPerson(n) // a technician may start it
	if settled := n.PowerState == node.PowerOff || staysOn; settled || overtaken || outdated {
		k.Finish(node.LeftOn)
	}

	takesDrive := requested && (i.Inserted || i.Verb == node.VerbAttachMedia || i.Verb == node.VerbDetachMedia)
	noLongerOurs := n.ProvisionState == node.Active || !f.Drivers.Of(n, "boot").BootMedia
	if takesDrive || noLongerOurs || outdated {
		k.Finish(node.LeftCD)
	}
}

// stepsLeftAtBMC returns those that may be tried now. They come late, so whatever would refuse an operator's request holds them too.
func (s *step) stepsLeftAtBMC() (steps []node.StepSpec) {
	n, f, c := s.n, &s.env.Facts, s.n.CleanUp()
	unusable := n.BMCIsAway() || f.PowerInvalid != "" || n.BMCBusy() != ""
	if !c.NeedsBMC() || unusable || heldByPerson(n) {
		return nil
	}
	const from = gate.Operator | gate.Flow | gate.CleanUp
	if c.Has(node.LeftOn) && !gateStops(f, n, gate.SwitchesOff|gate.Resumes, from) {
		steps = append(steps, node.StepSpec{Interface: "power", Step: "power_off"})
	}
	if c.Has(node.LeftCD) && !gateStops(f, n, gate.SetsBoot|gate.Resumes, from) {
		steps = append(steps, *node.CoreParts[node.PartEject].Step)
	}
	return steps
}
