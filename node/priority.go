// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
	"strconv"
	"strings"
)

// cleanOverrides parses the entries "interface.step:priority", whose form the configuration has checked.
func (p *Policy) cleanOverrides() (steps []StepSpec) {
	for _, entry := range p.CleanPriorities {
		name, number, _ := strings.Cut(entry, ":")
		kind, step, _ := strings.Cut(name, ".")
		if priority, err := strconv.Atoi(number); err == nil {
			steps = append(steps, StepSpec{Interface: kind, Step: step, Priority: priority})
		}
	}
	return steps
}

// priority is the priority of a step that an agent offers, with the operator's override during cleaning.
func (s *step) priority(st StepSpec) int {
	for _, o := range s.env.Policy.cleanOverrides() {
		if s.n.ProvisionState == Cleaning && o.Interface == st.Interface && o.Step == st.Step {
			st.Priority = o.Priority
		}
	}
	return st.Priority
}

// driverCleanSteps are the drivers' steps of automated cleaning, with the operator's overrides.
func (s *step) driverCleanSteps() []StepSpec {
	if len(s.env.Policy.CleanPriorities) == 0 {
		return s.env.Facts.CleanSteps
	}
	steps := slices.Clone(s.env.Facts.CleanSteps)
	for _, o := range s.env.Policy.cleanOverrides() {
		steps = slices.DeleteFunc(steps, func(st StepSpec) bool { return st.Interface == o.Interface && st.Step == o.Step })
		if d := s.env.Facts.Drivers.Of(s.n, o.Interface); o.Priority > 0 && d.Runs(o) && !d.Agent {
			steps = append(steps, o)
		}
	}
	return inOrder(steps)
}
