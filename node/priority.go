// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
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
