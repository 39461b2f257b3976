// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"

	"ferrite/node"
	"ferrite/node/internal/belief"
)

// planStep stores the plan of an operation's running step, unless it has one. The operation may be nil.
func (s *step) planStep(i *node.Intent) {
	if i == nil || len(i.Steps) == 0 || i.HasPlan() {
		return
	}
	i.Plan = node.Plan{Step: i.Steps[0].PlanName(), Part: i.Part, Parts: i.Expand(append(s.env.Facts.Drivers.HookParts(s.n), s.fastParts(i)...))}
	if i.Steps[0].Is("", node.StepEnd) {
		s.planAgentEnd(i)
	}
}

// startSteps replaces the steps of an operation, and plans the first from its beginning.
func (s *step) startSteps(i *node.Intent, steps []node.StepSpec) {
	i.Steps, i.Part, i.Plan = steps, 0, node.Plan{}
	s.planStep(i)
}

// finishPart takes the current part off the plan.
func finishPart(i *node.Intent) {
	p, open := i.CurrentPart()
	if !open {
		return
	}
	rest := i.Remaining()[1:]
	if len(rest) == 0 {
		rest = nil // as the stored record is read
	}
	if !p.Declared {
		i.Part++
	}
	i.ChecksBoot = i.ChecksBoot && !p.Checks
	i.Plan = node.Plan{Step: i.Steps[0].PlanName(), Part: i.Part, Parts: rest}
}

// nextPart finishes the current part and drops the steps that have none left. It reports whether a step remains.
func (s *step) nextPart(i *node.Intent) bool {
	for finishPart(i); len(i.Steps) > 0; s.startSteps(i, i.Steps[1:]) {
		if _, open := i.CurrentPart(); open {
			return true
		}
	}
	return false
}

// preparesBoot reports whether a driver prepares a boot of the agent, while the machine still runs whatever it ran before.
func preparesBoot(i *node.Intent) bool {
	p, _ := i.CurrentPart()
	return p.Step != nil && i.Pending(node.PartOff) && i.Pending(node.PartAgent)
}

// repeatsBoot reports whether a flow begins its boot again if the machine may have been started meanwhile. It does not while the BMC has
// work, because that start would have begun the write of a staged image (H3).
func (s *step) repeatsBoot(i *node.Intent) bool { return countsOnOff(i) && !s.n.Guard.HasTask() }

// countsOnOff reports whether the running step has switched the machine off, and has yet to start its ramdisk.
func countsOnOff(i *node.Intent) bool {
	bootsRamdisk := i.Pending(node.PartAgent) || i.Pending(node.PartInstallerBoot)
	betweenOffAndOn := i.Pending(node.PartOn) && !i.Pending(node.PartOff)
	return bootsRamdisk && betweenOffAndOn && !i.StaysOn
}

// backToPowerOff makes that step's power-off its next part.
func (s *step) backToPowerOff(i *node.Intent) {
	if i.Switches() == node.PowerOn && s.n.Check.Caution != node.Trusted { // a look must not take our own start for somebody else's
		belief.Expect(&s.env, s.n, node.PowerOn)
	}
	i.Part, i.Plan = 0, node.Plan{}
	i.Part = max(0, slices.Index(i.Expand(nil), node.PartOff))
	s.planStep(i)
	// The drivers' parts before it stand for an instance that still runs, so an abort there would not bring it back.
	first := max(0, slices.Index(i.Plan.Parts, node.PartOff))
	i.Plan.Parts = i.Plan.Parts[first:]
}
