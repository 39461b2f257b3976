// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "strings"

// AutoCleans reports whether automated cleaning is on: the node's setting overrides the policy.
func (p *Policy) AutoCleans(n *Node) bool {
	if n.AutomatedClean != nil {
		return *n.AutomatedClean
	}
	return p.AutomatedClean
}

// startCleaning starts an automated or a manual cleaning.
func (s *step) startCleaning(m SetProvision, f *PlannedFlow) error {
	target := State("")
	if f.Returns {
		if err := s.event("manage", false, ""); err != nil {
			return err
		}
	} else if f.Manual {
		target = Manageable
	}
	if err := s.event(m.fsmEvent(), true, target); err != nil {
		return err
	}
	s.noteAll(cleaning, f.Notes)
	i := Intent{Verb: VerbClean, Steps: f.Steps, Manual: f.Manual, Returns: f.Returns, Revives: m.Returns, Runbook: f.Runbook}
	s.begin(i)
	s.showStep(&i)
	return nil
}

// cleanAfterTearDown plans the cleaning again and starts it: the node, its runbook and the owner's settings may have changed since the request.
func (s *step) cleanAfterTearDown(i *Intent) (Decision, error) {
	n, p := s.n, newPlanner(&s.env, s.n)
	if s.env.Policy.AutoCleans(n) && n.Maintenance && !s.env.Policy.ProvisionMaintenance { // spec fsm.json maintenance.provide
		return s.failFlow(Unsupported, "Failed to clean node %s: it is in maintenance mode, wanted none (allow_provisioning_in_maintenance is false).", n.UUID)
	}
	p.automatedCleaning(true)
	p.planDisks()
	f, needsAgent := &p.flows[0], s.env.Policy.AutoCleans(n) && !s.env.Facts.Runbook.DisableRamdisk
	if hadAgent := i.Agent && !i.Netboot; needsAgent && hadAgent { // the conductor that accepted the request had a ramdisk
		p.report(ProblemRamdisk, "boot", uncleanable, s.env.Facts.RamdiskInvalid)
	}
	if s.env.Policy.AutoCleans(n) {
		p.report(ProblemBoot, "boot", uncleanable, i.CleaningFailure)
	}
	if len(p.problems) > 0 {
		return s.failFlow(Unsupported, "Failed to clean node %s on conductor %s: %s.", n.UUID, s.env.Self.Name, strings.TrimSuffix(p.problems[0].Reason, "."))
	}
	s.noteAll(cleaning, f.Notes)
	i.Agent, i.Netboot, i.Runbook, i.CleaningFailure = p.agentWorks(), false, f.Runbook, ""
	s.startSteps(i, f.Steps)
	s.showStep(i)
	s.next(s.nextStep(i))
	return s.commit()
}
