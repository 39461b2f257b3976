// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"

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
	return n.Intent.advances(e) || gate.Doubt.Stops(gate.Own, gate.Flow, e.Acts)
}

// LooksAfter reports whether the outcome of a poll calls for a look at the machine: the agent of an unchecked flow has not answered.
func (n *Node) LooksAfter(poll Done) bool {
	return n.Check.Caution != Trusted && poll.Gone && n.Paused != nil && n.Paused.inBand()
}

// Objection compares a sight with the record of an unchecked flow.
func (n *Node) Objection(v Sight) Objection {
	c := n.Check
	const bootsDisk = "its BMC is set to boot from the disk, as after a deployment"
	needsProof := c.InRamdisk || c.Caution == AfterDoubt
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
	case c.NewAgent || v.Power == PowerOff:
		return Objection{}
	case v.Power == PowerOn:
		return Objection{Why: "it runs, and no agent answers"}
	default:
		return Objection{Why: "neither its BMC nor an agent answers"}
	}
}

// leftOff reports whether the record says that the machine is off, and that nothing is about to start it.
func (n *Node) leftOff() bool {
	i := n.flowUnderWay()
	starting := i != nil && (i.switches() == PowerOn || i.busyBMC())
	return n.PowerState == PowerOff && n.Overdue == nil && !starting
}

// inRamdisk is the present value of Check.InRamdisk.
func (n *Node) inRamdisk() bool {
	i := n.flowUnderWay()
	if i == nil || !i.Agent || i.Netboot {
		return false
	}
	setsDisk := func(st StepSpec) bool {
		return st.is("deploy", "prepare_instance_boot") || st.is("deploy", "set_boot_to_disk")
	}
	p, _ := i.part()
	if p.boot == coreParts[partDisk].boot || operations[i.Verb].flow == deploying && !slices.ContainsFunc(i.Steps, setsDisk) {
		return false
	}
	return i.Waits == WaitAgent || n.DriverInternalInfo[agentURL] != nil
}

// notBegun handles an effect that doubt or an objection has kept from running. Either may have ended since.
func (s *step) notBegun(m Done) (Decision, error) {
	if m.Sight != nil {
		if o := s.n.Objection(*m.Sight); o.Why != "" {
			return s.stopFor(o)
		}
	}
	return s.repeatPhase()
}

// sighted ends the caution once a look has settled what the machine does, or the flow has taken the machine down anyway.
func (s *step) sighted(i *Intent, v *Sight) {
	if v == nil {
		return
	}
	tookDown := i.switches() == PowerOff || i.StaysOn && i.switches() == PowerOn
	runsOurAgent := v.Agent || s.n.Check.NewAgent
	if runsOurAgent || v.Power == PowerOff || tookDown {
		s.trustFlow()
	}
}

// checkPoll applies the outcome of a poll to an unchecked flow. It returns an objection only if the machine runs something else, because
// one failed poll does not prove that the agent is lost.
func (s *step) checkPoll(p *Intent, m Done) (Objection, bool) {
	if s.n.Check.Caution == Trusted || !p.inBand() {
		return Objection{}, false
	}
	if !m.Gone && !m.Unknown {
		s.trustFlow()
	}
	if m.Sight == nil {
		return Objection{}, false
	}
	o := s.n.Objection(*m.Sight)
	return o, o.Foreign
}

// trustFlow ends the caution of a flow. The machine has shown what it does, so that is its first reading too.
func (s *step) trustFlow() {
	n := s.n
	n.Check.Caution, n.Check.InRamdisk, n.Check.NewAgent = Trusted, false, false
	n.Unread = n.Unread && !n.Doubted
}

// stopFor leaves the decision about a machine to an operator. A flow that may be right stays on hold; any other fails, as after a restore.
func (s *step) stopFor(o Objection) (Decision, error) {
	n := s.n
	if o.Foreign {
		n.PowerState, s.d.Evidence = PowerOn, "the machine does not fit its record: "+o.Why
	}
	if n.Check.Caution == AfterDoubt { // an operator has been told already, and may have lifted the doubt
		s.d.Evidence = ""
	}
	s.trustFlow()
	s.endHeld()
	text := fmt.Sprintf("The machine is left alone, because it may be in use: %s. The data folder may be older than the machine. Check the machine. If it is free, unset maintenance and ", o.Why)
	holds := n.Intent != nil && n.Intent.movesState() && s.holds()
	if o.Foreign || !holds {
		text += "start the work again."
		s.suspect(text)
		return s.giveUp(text)
	}
	text += "unhold the node; otherwise abort."
	s.suspect(text)
	if err := s.holdFlow(); err != nil {
		return Decision{}, err
	}
	s.fail(n.ProvisionState.flow().history, "%s", text)
	return s.commit()
}
