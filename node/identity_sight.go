// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"ferrite/node/gate"
)

// After a start that no running peer has confirmed, a flow looks at its machine before it commands it (L6).

// Sight is what a machine shows.
type Sight struct {
	Agent     bool       // the recorded agent answers
	Power     PowerState // "" = it is not known
	BootsDisk bool       // the BMC is set to boot from the disk every time, which is how a deployment leaves it
}

// Objection is a reason not to command a machine.
type Objection struct {
	Why     string // "" = there is no objection
	Foreign bool   // the machine runs after a boot that this log does not know
}

// LooksFirst reports whether an effect may run only if a look at the machine raises no objection. That includes the operation that
// cleans up after an unchecked flow.
func (n *Node) LooksFirst(e Effect) bool {
	unchecked := n.Check.Caution != Trusted && n.Intent != nil && n.Paused == nil
	if !unchecked || !Commands(e) {
		return false
	}
	return n.Intent.Advances(e) || gate.Doubt.Stops(gate.Own, gate.Flow, e.Acts)
}

// LooksAfter reports whether the outcome of a poll calls for a look at the machine: the agent of an unchecked flow has not answered.
func (n *Node) LooksAfter(poll Done) bool {
	return n.Check.Caution != Trusted && poll.Gone && n.Paused != nil && n.Paused.InBand()
}

// Objection compares a sight with the record of an unchecked flow.
func (n *Node) Objection(v Sight) Objection {
	c := n.Check
	const bootsDisk = "its BMC is set to boot from the disk, as after a deployment"
	needsProof := c.InRamdisk || c.Caution == AfterDoubt
	agentIsGone := c.NewAgent || v.Power == PowerOff
	switch {
	case c.Caution == Trusted, v.Agent && !c.NewAgent:
		return Objection{}
	case c.InRamdisk && v.BootsDisk && !c.NewAgent:
		return Objection{Why: "its agent does not answer, and " + bootsDisk, Foreign: v.Power == PowerOn}
	case v.Power == PowerOn && n.leftOff():
		return Objection{Why: "it runs, although it was left switched off", Foreign: true}
	case c.Caution == AfterRestart || !needsProof:
		return Objection{}
	case v.BootsDisk:
		return Objection{Why: bootsDisk}
	case c.Caution == AfterDoubt && agentIsGone: // a tenant's machine may look the same
		return Objection{Why: "no agent of this work answers"}
	case agentIsGone:
		return Objection{}
	case v.Power == PowerOn:
		return Objection{Why: "it runs, and no agent answers"}
	default:
		return Objection{Why: "neither its BMC nor an agent answers"}
	}
}

// leftOff reports whether the record says that the machine is off, and that nothing is about to start it.
func (n *Node) leftOff() bool {
	i := n.FlowUnderWay()
	starting := i != nil && (i.Switches() == PowerOn || i.BusyBMC())
	return n.PowerState == PowerOff && n.Overdue == nil && !starting
}
