// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// plan builds the step list from the agent's steps. Automated cleaning runs those with a priority; a user's list is completed with the
// agent's details for each step.
func (s *step) plan(i *Intent, offered []StepSpec) error {
	done, rest := i.Steps[:1], slices.Clone(i.Steps[1:])
	offers := indexSteps(offered)
	for k, st := range rest {
		if k := s.env.Facts.Drivers.Of(s.n, st.Interface); k.OutOfBand && k.Runs(st) {
			continue
		}
		at, known := offers[st.key()]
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
	if operations[i.Verb].flow == servicing || i.Manual || i.Runbook || again {
		i.Steps = append(slices.Clone(done), rest...)
		return nil
	}
	var more []StepSpec
	listed, disabled := indexSteps(rest), map[string]bool{}
	names, _ := done[0].Args[disabledSteps].([]any)
	for _, name := range names {
		disabled[str(name)] = true
	}
	for _, o := range offered {
		if _, has := listed[o.key()]; has || disabled[o.Interface+"."+o.Step] {
			continue
		}
		if o.Priority = s.priority(o); o.Priority > 0 {
			o.Agent = true
			more = append(more, o)
		}
	}
	if len(more) > MaxSteps {
		return fmt.Errorf("its agent adds %d steps: wanted at most %d; check the ramdisk's hardware managers", len(more), MaxSteps)
	}
	i.Steps = s.n.imageAgain(append(slices.Clone(done), inOrder(append(s.allowedOffers(i, more), rest...))...), StepSpec.WritesImage)
	if s.n.ProvisionState == Cleaning && !slices.ContainsFunc(i.Steps, func(st StepSpec) bool { return strings.HasPrefix(st.Step, "erase_devices") }) {
		s.history(cleaning.history, "The disks may keep their data: this cleaning has no erase_devices step. Check deploy.erase_devices_priority, "+
			"deploy.erase_devices_metadata_priority and clean_step_priority_override.", false)
	}
	if s.n.ProvisionState == Deploying && !slices.ContainsFunc(i.Steps, func(st StepSpec) bool { return st.Agent }) {
		s.history(deploying.history, "Nothing is written to the disk: this deployment has no in-band step. Give one a priority in the ramdisk, "+
			"a deploy template or deploy_steps.", false)
	}
	return afterTheAgent(i.Steps)
}

// stepKey is the interface and the name of a step.
type stepKey [2]string

func (st StepSpec) key() stepKey { return stepKey{st.Interface, st.Step} }

// indexSteps returns the position at which each step first occurs.
func indexSteps(steps []StepSpec) map[stepKey]int {
	first := make(map[stepKey]int, len(steps))
	for k, st := range slices.Backward(steps) {
		first[st.key()] = k
	}
	return first
}

// afterTheAgent refuses an in-band deploy step whose priority puts it behind the end of the agent, before any disk is written.
func afterTheAgent(steps []StepSpec) error {
	end := slices.IndexFunc(steps, func(st StepSpec) bool { return st.is("deploy", "tear_down_agent") })
	for k, st := range steps {
		if end >= 0 && k > end && st.Agent {
			return fmt.Errorf("in-band step %s.%s has priority %d: wanted more than %d, at which the agent is shut down", st.Interface, st.Step, st.Priority, steps[end].Priority)
		}
	}
	return nil
}

// ours reports whether the conductor does a step itself.
func (s *step) ours(st StepSpec) bool {
	return builtIn[st.Step] != nil || agentSteps[st.name()] != nil || st.Interface == ""
}

// stepWeight orders steps of the same priority (spec flows.md section 2).
var stepWeight = map[string]int{"network": 8, "vendor": 7, "power": 6, "management": 5, "firmware": 4, "deploy": 3, "bios": 2, "raid": 1}

// inOrder sorts steps as they are to run. Those of our own come last.
func inOrder(steps []StepSpec) []StepSpec {
	slices.SortStableFunc(steps, func(a, b StepSpec) int {
		if own, other := a.Interface == "", b.Interface == ""; own || other {
			return cmp.Compare(btoi(own), btoi(other))
		}
		return cmp.Or(cmp.Compare(b.Priority, a.Priority), cmp.Compare(stepWeight[b.Interface], stepWeight[a.Interface]))
	})
	return steps
}

func btoi(b bool) int {
	if b {
		return 1
	}
	return 0
}
