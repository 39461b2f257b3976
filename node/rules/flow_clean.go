// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"strings"

	"ferrite/node"
	"ferrite/node/flowplan"
)

// startCleaning starts an automated or a manual cleaning.
func (s *step) startCleaning(m node.SetProvision, f *flowplan.Flow) error {
	if m.Uncleaned {
		if err := s.skipCleaning(m.MsgName()); err != nil {
			return err
		}
	}

	target := node.State("")
	if f.Returns {
		if err := s.event("manage", false, ""); err != nil {
			return err
		}
	} else if f.Manual {
		target = node.Manageable
	}
	if err := s.event(m.Event(), true, target); err != nil {
		return err
	}
	s.noteAll(node.CleaningFlow, f.Notes)
	i := node.Intent{Verb: node.VerbClean, Steps: f.Steps, Manual: f.Manual, Returns: f.Returns, Revives: m.Returns, Runbook: f.Runbook}
	s.begin(i)
	s.showStep(&i)
	return nil
}

// cleanAfterTearDown plans the cleaning again and starts it: the node, its runbook and the owner's settings may have changed since the request.
func (s *step) cleanAfterTearDown(i *node.Intent) (node.Decision, error) {
	n := s.n
	if s.env.Policy.AutoCleans(n) && n.Maintenance && !s.env.Policy.ProvisionMaintenance { // spec fsm.json maintenance.provide
		return s.failFlow(node.Unsupported, "Failed to clean node %s: it is in maintenance mode, wanted none (allow_provisioning_in_maintenance is false).", n.UUID)
	}
	plan := flowplan.AfterTearDown(s.env, n, i)
	if len(plan.Problems) > 0 {
		return s.failFlow(node.Unsupported, "Failed to clean node %s on conductor %s: %s.", n.UUID, s.env.Self.Name, strings.TrimSuffix(plan.Problems[0].Reason, "."))
	}
	f := &plan.Flows[0]
	s.noteAll(node.CleaningFlow, f.Notes)
	i.Agent, i.Netboot, i.Runbook, i.CleaningFailure = s.env.Facts.AgentWorks(n), false, f.Runbook, ""
	s.startSteps(i, f.Steps)
	s.showStep(i)
	s.next(s.nextStep(i))
	return s.commit()
}
