// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"

	"ferrite/node"
)

// This file has the rules for the time in which a firmware update keeps its machine off (ADR 82).

// noteShutdown records what an update is about to stop. That is committed before the command, so a new owner who finds the machine off
// still knows that it ran.
func (s *step) noteShutdown(i *node.Intent) {
	shutsDown := i.RebootsForBMC() && i.Steps[0].ShutsDownForUpdate()
	switch {
	case !shutsDown, i.Stopped != "":
	case s.agentRuns():
		i.Stopped = node.StoppedAgent
	case s.n.PowerState != node.PowerOff:
		i.Stopped = node.StoppedSystem
	}
}

func (s *step) agentRuns() bool {
	return node.Text(s.n.DriverInternalInfo[node.AgentURLKey]) != "" && !s.n.SkipsRamdisk()
}

// repeatsSwitch reports whether the failure of the current step is left to the wait that follows it. A BMC that has begun to write
// refuses or ignores power commands, and only its driver can see that.
func (s *step) repeatsSwitch(i *node.Intent) bool {
	st := i.Steps[0]
	ofUpdate := i.RebootsForBMC() && (st.ShutsDownForUpdate() || st.StartsForUpdate())
	if !ofUpdate || st.Reboot || st.Args[node.LastTryArg] == true {
		return false
	}
	row := stepRow(s.env.Facts.Drivers, s.n, i.Steps[1])
	return row != nil && row.FirmwareTask
}

// postponeSwitch lets the flow go on to that wait.
func (s *step) postponeSwitch(i *node.Intent, failed string) {
	s.n.Guard.NoteFailedSwitch(true)
	s.history(s.n.ProvisionState.Flow().History, fmt.Sprintf("phase %q has failed, and is repeated when the BMC shows no write: %s", placeOf(i), failed), true)
}

// startAfterUpdate switches on a tenant's machine that flow i has left off in state from. The flow has failed or was aborted, and may be nil.
func (s *step) startAfterUpdate(from node.State, i *node.Intent) {
	n := s.n
	stoppedTenant := i != nil && i.Stopped == node.StoppedSystem && node.FlowOfState[from] == node.ServiceFlow
	if !stoppedTenant || n.PowerState != node.PowerOff || i.EndsInInstance() { // an abort brings that instance back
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
