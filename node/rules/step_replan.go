// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"reflect"
	"slices"

	"ferrite/node"
)

func otherManagers(before, now any) bool {
	return before != nil && now != nil && !reflect.DeepEqual(before, now)
}

func (s *step) cleansAutomatically(i *node.Intent) bool {
	return s.n.ProvisionState == node.Cleaning && !i.Manual && !i.Runbook
}

// reloadSteps refetches the agent's steps after it has refused one because they changed. Automated cleaning restarts; other flows continue.
func (s *step) reloadSteps(i *node.Intent) (node.Decision, error) {
	i.Task = ""
	var err error
	if s.cleansAutomatically(i) {
		err = s.restartCleaning(i, i.Steps)
	} else {
		i.Steps, err = refreshed(i.Steps), countReplan(i)
	}
	if err != nil {
		return s.failFlow("", "Failed to %s node %s: %s", i.Verb, s.n.UUID, err)
	}
	s.startSteps(i, i.Steps)
	return s.proceed()
}

// restartCleaning plans the in-band steps anew: other hardware managers may clean differently, and may lack some of the remaining steps.
func (s *step) restartCleaning(i *node.Intent, remaining []node.StepSpec) error {
	if err := countReplan(i); err != nil {
		return err
	}
	ours := slices.DeleteFunc(slices.Clone(remaining), func(st node.StepSpec) bool { return st.Agent })
	i.Steps = append([]node.StepSpec{{Step: node.StepPlan}}, ours...)
	s.history(node.CleaningFlow.History, "The ramdisk has other hardware managers than before, so its clean steps start again from the first.", false)
	return nil
}

// countReplan ends a flow whose ramdisks keep changing.
func countReplan(i *node.Intent) error {
	if i.Replanned++; i.Replanned > mostRevived {
		return fmt.Errorf("its agent reported other hardware managers %d times: check the ramdisk", i.Replanned)
	}
	return nil
}

// refreshed prepends a fetch of a newly started agent's steps: they may differ, and the agent remembers that they were fetched.
func refreshed(steps []node.StepSpec) []node.StepSpec {
	if len(steps) == 0 || steps[0].Step == node.StepPlan || !slices.ContainsFunc(steps, func(st node.StepSpec) bool { return st.Agent }) {
		return steps
	}
	return append([]node.StepSpec{{Step: node.StepPlan, Args: map[string]any{"again": true}}}, steps...)
}
