// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"reflect"
	"slices"
)

// HardwareManagers is the key of driver_internal_info with the versions of the agent's hardware managers, as in Ironic.
const HardwareManagers = "hardware_manager_version"

func otherManagers(before, now any) bool {
	return before != nil && now != nil && !reflect.DeepEqual(before, now)
}

func (s *step) cleansAutomatically(i *Intent) bool {
	return s.n.ProvisionState == Cleaning && !i.Manual && !i.Runbook
}

// reloadSteps refetches the agent's steps after it has refused one because they changed. Automated cleaning restarts; other flows continue.
func (s *step) reloadSteps(i *Intent) (Decision, error) {
	i.Task = ""
	var err error
	if s.cleansAutomatically(i) {
		err = s.restartCleaning(i, i.Steps)
	} else {
		i.Steps, err = refreshed(i.Steps), i.countReplan()
	}
	if err != nil {
		return s.failFlow("", "Failed to %s node %s: %s", i.Verb, s.n.UUID, err)
	}
	s.startSteps(i, i.Steps)
	return s.proceed()
}

// restartCleaning plans the in-band steps anew: other hardware managers may clean differently, and may lack some of the remaining steps.
func (s *step) restartCleaning(i *Intent, remaining []StepSpec) error {
	if err := i.countReplan(); err != nil {
		return err
	}
	ours := slices.DeleteFunc(slices.Clone(remaining), func(st StepSpec) bool { return st.Agent })
	i.Steps = append([]StepSpec{{Step: StepPlan}}, ours...)
	s.history(cleaning.history, "The ramdisk has other hardware managers than before, so its clean steps start again from the first.", false)
	return nil
}

// countReplan ends a flow whose ramdisks keep changing.
func (i *Intent) countReplan() error {
	if i.Replanned++; i.Replanned > mostRevived {
		return fmt.Errorf("its agent reported other hardware managers %d times: check the ramdisk", i.Replanned)
	}
	return nil
}

// refreshed prepends a fetch of a newly started agent's steps: they may differ, and the agent remembers that they were fetched.
func refreshed(steps []StepSpec) []StepSpec {
	if len(steps) == 0 || steps[0].Step == StepPlan || !slices.ContainsFunc(steps, func(st StepSpec) bool { return st.Agent }) {
		return steps
	}
	return append([]StepSpec{{Step: StepPlan, Args: map[string]any{"again": true}}}, steps...)
}
