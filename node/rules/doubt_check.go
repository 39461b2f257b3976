// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"

	"ferrite/node"
	"ferrite/node/internal/belief"
)

// inRamdisk is the present value of Check.InRamdisk.
func inRamdisk(n *node.Node) bool {
	i := n.FlowUnderWay()
	if i == nil || !i.Agent || i.Netboot {
		return false
	}
	setsDisk := func(st node.StepSpec) bool {
		return st.Is("deploy", "prepare_instance_boot") || st.Is("deploy", "set_boot_to_disk")
	}
	p, _ := i.CurrentPart()
	hasSetDisk := i.Flow() == node.DeploymentFlow && !slices.ContainsFunc(i.Steps, setsDisk)
	if hasSetDisk || p.Boot == node.CoreParts[node.PartDisk].Boot {
		return false
	}
	return i.Waits == node.WaitAgent || n.DriverInternalInfo[node.AgentURLKey] != nil
}

// notBegun handles an effect that doubt or an objection has kept from running. Either may have ended since.
func (s *step) notBegun(m node.Done) (node.Decision, error) {
	if m.Sight != nil {
		if o := s.n.Objection(*m.Sight); o.Why != "" {
			return s.stopFor(o)
		}
	}
	return s.repeatPhase()
}

// sighted ends the caution once a look has settled what the machine does, or the flow has taken the machine down anyway.
func (s *step) sighted(i *node.Intent, v *node.Sight) {
	if v == nil {
		return
	}
	wasReset := i.StaysOn && i.Switches() == node.PowerOn
	tookDown := i.Switches() == node.PowerOff || wasReset
	runsOurAgent := v.Agent || s.n.Check.NewAgent
	if runsOurAgent || v.Power == node.PowerOff || tookDown {
		s.trustFlow()
	}
}

// checkPoll applies the outcome of a poll to an unchecked flow. It returns an objection only if the machine runs something else, because
// one failed poll does not prove that the agent is lost.
func (s *step) checkPoll(p *node.Intent, m node.Done) (node.Objection, bool) {
	if s.n.Check.Caution == node.Trusted || !p.InBand() {
		return node.Objection{}, false
	}
	if !m.Gone && !m.Unknown {
		s.trustFlow()
	}
	if m.Sight == nil {
		return node.Objection{}, false
	}
	o := s.n.Objection(*m.Sight)
	return o, o.Foreign
}

// trustFlow ends the caution of a flow. The machine has shown what it does, so that is its first reading too.
func (s *step) trustFlow() {
	n := s.n
	n.Check.Caution, n.Check.InRamdisk, n.Check.NewAgent = node.Trusted, false, false
	belief.DoubtDisproved(n)
}

// stopFor leaves the decision about a machine to an operator. A flow that may be right stays on hold; any other fails, as after a restore.
func (s *step) stopFor(o node.Objection) (node.Decision, error) {
	n := s.n
	if o.Foreign {
		n.PowerState, s.d.Evidence = node.PowerOn, "the machine does not fit its record: "+o.Why
	}
	reported := n.Check.Caution == node.AfterDoubt // an operator may have lifted that doubt
	if reported || s.explainsStart() {
		s.d.Evidence = ""
	}
	s.trustFlow()
	s.endHeld()
	text := fmt.Sprintf("The machine is left alone, because it may be in use: %s. The data folder may be older than the machine. Check the machine. If it is free, unset maintenance and ", o.Why)
	holds := n.Intent != nil && n.Intent.MovesState() && s.holds()
	if o.Foreign || !holds {
		text += "start the work again."
		s.suspect(text)
		return s.giveUp(text)
	}
	text += "unhold the node; otherwise abort."
	s.suspect(text)
	if err := s.holdFlow(); err != nil {
		return node.Decision{}, err
	}
	s.fail(n.ProvisionState.Flow().History, "%s", text)
	return s.commit()
}
