// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "slices"

// RebootStep is the follow-up by which a driver reboots the machine, or powers it on if it is off.
var RebootStep = StepSpec{Interface: "power", Step: "reboot"}

// followUp inserts steps after the current one. Long BMC work thus becomes a series of short steps that the log holds, and a new owner
// continues with the next. A reboot brings back the agent if one is running.
func (s *step) followUp(then []StepSpec) {
	i := s.n.Intent
	if len(then) == 0 || len(i.Steps) == 0 {
		return
	}
	then, rest := slices.Clone(then), i.Steps[1:]
	for k, st := range then {
		if st.Step == RebootStep.Step && i.Agent && str(s.n.DriverInternalInfo[agentURL]) != "" {
			then[k], rest = StepSpec{Step: stepBoot}, refreshed(rest)
		}
		then[k].Priority = i.Steps[0].Priority
	}
	i.Steps = slices.Concat(i.Steps[:1], then, rest)
}

// pollAgain schedules the next poll of a task that no heartbeat prompts. The new count invalidates other polls, so only one timer
// runs. The driver bounds the wait, and its answer counts as a sign of life.
func (s *step) pollAgain(p *Intent, m Done) (Decision, error) {
	p.Count++
	s.wait(p)
	s.look(p)
	s.d.Effects[len(s.d.Effects)-1].Hold = m.Poll
	return s.commit()
}
