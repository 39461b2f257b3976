// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/flowplan"
)

// plan builds the step list from the agent's steps. Automated cleaning runs those with a priority; a user's list is completed with the
// agent's details for each step.
func (s *step) plan(i *node.Intent, offered []node.StepSpec) error {
	done, rest := i.Steps[:1], slices.Clone(i.Steps[1:])
	offers := node.IndexSteps(offered)
	for k, st := range rest {
		if k := s.env.Facts.Drivers.Of(s.n, st.Interface); k.OutOfBand && k.Runs(st) {
			continue
		}
		at, known := offers[st.Key()]
		switch {
		case st.OnChildren:
		case known && !s.ours(st):
			o := offered[at]
			rest[k].Agent, rest[k].Reboot, rest[k].Kept = true, o.Reboot, o.Kept || st.Kept
		case !known && !s.ours(st) && !s.env.Facts.Drivers.Of(s.n, st.Interface).Runs(st):
			return fmt.Errorf("node does not support this step: %s.%s: neither its drivers nor its agent have it", st.Interface, st.Step)
		}
	}
	_, again := done[0].Args["again"]
	stepsAreGiven := i.Flow() == node.ServiceFlow || i.Manual || i.Runbook
	if stepsAreGiven || again {
		i.Steps = append(slices.Clone(done), rest...)
		return nil
	}
	var more []node.StepSpec
	listed, disabled := node.IndexSteps(rest), map[string]bool{}
	names, _ := done[0].Args[flowplan.DisabledStepsArg].([]any)
	for _, name := range names {
		disabled[node.Text(name)] = true
	}
	for _, o := range offered {
		if _, has := listed[o.Key()]; has || disabled[o.Interface+"."+o.Step] {
			continue
		}
		o.Priority = s.priority(o)
		if o.Priority > 0 {
			o.Agent = true
			more = append(more, o)
		}
	}
	if len(more) > node.MaxSteps {
		return fmt.Errorf("its agent adds %d steps: wanted at most %d; check the ramdisk's hardware managers", len(more), node.MaxSteps)
	}
	i.Steps = s.n.ImageAgain(append(slices.Clone(done), node.InOrder(append(s.allowedOffers(i, more), rest...))...), node.StepSpec.WritesImage)
	if s.n.ProvisionState == node.Cleaning && !slices.ContainsFunc(i.Steps, func(st node.StepSpec) bool { return strings.HasPrefix(st.Step, "erase_devices") }) {
		s.history(node.CleaningFlow.History, "The disks may keep their data: this cleaning has no erase_devices step. Check deploy.erase_devices_priority, "+
			"deploy.erase_devices_metadata_priority and clean_step_priority_override.", false)
	}
	if s.n.ProvisionState == node.Deploying && !slices.ContainsFunc(i.Steps, func(st node.StepSpec) bool { return st.Agent }) {
		s.history(node.DeploymentFlow.History, "Nothing is written to the disk: this deployment has no in-band step. Give one a priority in the ramdisk, "+
			"a deploy template or deploy_steps.", false)
	}
	return afterTheAgent(i.Steps)
}

// afterTheAgent refuses an in-band deploy step whose priority puts it behind the end of the agent, before any disk is written.
func afterTheAgent(steps []node.StepSpec) error {
	end := slices.IndexFunc(steps, func(st node.StepSpec) bool { return st.Is("deploy", "tear_down_agent") })
	for k, st := range steps {
		if end >= 0 && k > end && st.Agent {
			return fmt.Errorf("in-band step %s.%s has priority %d: wanted more than %d, at which the agent is shut down", st.Interface, st.Step, st.Priority, steps[end].Priority)
		}
	}
	return nil
}

// ours reports whether the conductor does a step itself.
func (s *step) ours(st node.StepSpec) bool {
	return node.BuiltInSteps[st.Step] != nil || node.AgentSteps[st.Name()] != nil || st.Interface == ""
}

// allowedOffers returns those of the agent's own steps that the running cleaning or deployment may add.
func (s *step) allowedOffers(i *node.Intent, steps []node.StepSpec) []node.StepSpec {
	ban := flowplan.CleanBan(&s.env.Policy)
	if i.Flow() == node.DeploymentFlow {
		ban = flowplan.DeployBan(&s.env.Policy)
	}
	steps, note := ban.Filter(steps)
	if note != "" {
		s.history(ban.Flow.History, note, false)
	}
	return steps
}

// priority is the priority of a step that an agent offers, with the operator's override during cleaning.
func (s *step) priority(st node.StepSpec) int {
	for _, o := range s.env.Policy.CleanOverrides() {
		if s.n.ProvisionState == node.Cleaning && o.Interface == st.Interface && o.Step == st.Step {
			st.Priority = o.Priority
		}
	}
	return st.Priority
}
