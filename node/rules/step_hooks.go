// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	// compares lists and keeps no secret
	"fmt"

	"ferrite/node"
)

// powerSteps returns the steps that precede a power action. A running machine whose volumes are settled needs none.
func (s *step) powerSteps(target node.PowerState) []node.StepSpec {
	if startsAgent(s.env.Facts.Wiring, s.n, target) {
		return []node.StepSpec{{Step: node.StepAgentNext}}
	}
	v := s.env.Facts.Volumes
	startsInstance := s.n.ProvisionState == node.Active && target.Final() == node.PowerOn
	attached := v.Settled && s.n.PowerState == node.PowerOn
	if !startsInstance || !v.Used || attached {
		return nil
	}
	return s.env.Facts.Drivers.HookStep(s.n, node.BeforePowerOn, node.StepPowerOn)
}

// startsAgent reports whether a power action must lead to the agent for which the paused flow waits.
func startsAgent(w node.Wiring, n *node.Node, target node.PowerState) bool {
	return target.Final() == node.PowerOn && w.RetriesAgent(n)
}

// preparesPower reports whether a power action still runs such steps.
func preparesPower(i *node.Intent) bool { return i.IsPowerAction() && len(i.Steps) > 0 }

// powerPrepared continues with the next such part, or with the power action itself.
func (s *step) powerPrepared(m node.Done) (node.Decision, error) {
	i := s.n.Intent
	if m.Err == "" {
		if err := s.learn(m.Learned); err != nil {
			m.Err = err.Error()
		}
	}
	if m.Err != "" && i.RenewsOptions() { // the former boot server may still answer
		s.history("conductor", "The DHCP options could not be renewed, so the machine may not find its boot server: "+node.MaskURLs(m.Err), true)
	} else if m.Err != "" {
		s.powerFailed(i.Target, fmt.Sprintf("Failed to change power state to '%s' by '%s': %s", node.PowerOn, i.Target, m.Err))
		return s.commit()
	}
	if !s.nextPart(i) {
		i.Steps, i.Agent, i.Netboot, i.Media = nil, false, false, false
	}
	s.next(s.powerPhase(i))
	return s.commit()
}
