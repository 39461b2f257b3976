// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"

	"ferrite/node"
)

// This file has the rules for the time in which a firmware update keeps its machine off (ADR 82).

func (s *step) agentRuns() bool {
	return node.Text(s.n.DriverInternalInfo[node.AgentURLKey]) != "" && !s.n.SkipsRamdisk()
}

// postponeSwitch lets the flow go on to the wait that follows its failed power command.
func (s *step) postponeSwitch(i *node.Intent, failed string) {
	s.n.Guard.NoteFailedSwitch(true)
	s.history(s.n.ProvisionState.Flow().History, fmt.Sprintf("phase %q has failed, and is repeated when the BMC shows no write: %s", placeOf(i), failed), true)
}

// startAfterUpdate switches on a tenant's machine that flow i has left off in state from. The flow has failed or was aborted, and may be nil.
func (s *step) startAfterUpdate(from node.State, i *node.Intent) {
	n := s.n
	if !s.bmcWork().LeftTenantOff(from, i) {
		return
	}
	released := s.old.Intent != nil && s.old.Intent.Released != nil // S13
	powerOn := node.StepSpec{Interface: "power", Step: "power_on"}
	switch {
	case n.Guard.HasTask() || released || !s.mayCleanUp():
		n.LastError += fmt.Sprintf(` The update has shut the machine down: run "ferrite node power on %s" when the BMC writes nothing.`, n.UUID)
	case n.Intent != nil: // the clean-up
		n.Intent.Steps = append(slices.Clone(n.Intent.Steps), powerOn)
	default:
		s.begin(node.Intent{Verb: node.VerbSteps, Cleanup: true, Steps: []node.StepSpec{powerOn}})
	}
}
