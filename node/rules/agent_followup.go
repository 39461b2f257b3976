// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"

	"ferrite/node"
)

// followUp inserts steps after the current one. Long BMC work thus becomes a series of short steps that the log holds, and a new owner
// continues with the next. A reboot or start brings up the agent if one has been running, or is needed next.
func (s *step) followUp(then []node.StepSpec) {
	i := s.n.Intent
	if len(then) == 0 || len(i.Steps) == 0 {
		return
	}
	then, rest := slices.Clone(then), i.Steps[1:]
	running := s.agentRuns() || i.Stopped == node.StoppedAgent
	for k, st := range then {
		needsAgent := i.Agent && (running || agentIsNext(rest))
		boots := st.Step == node.RebootStep.Step || st.StartsForUpdate()
		if boots && needsAgent {
			then[k], rest = node.StepSpec{Step: node.StepBoot, Args: map[string]any{node.ForBMCArg: true}}, refreshed(rest)
		}
		then[k].Priority = i.Steps[0].Priority
	}
	i.Steps = slices.Concat(i.Steps[:1], then, rest)
}

// agentIsNext reports whether a step needs the agent before any step boots it.
func agentIsNext(steps []node.StepSpec) bool {
	k := slices.IndexFunc(steps, func(st node.StepSpec) bool { return st.NeedsAgent() || st.BootsAgent() })
	return k >= 0 && !steps[k].BootsAgent()
}

// pollAgain schedules the next poll of a task that no heartbeat prompts. The new count invalidates other polls, so only one timer
// runs. The driver bounds the wait, and its answer counts as a sign of life.
func (s *step) pollAgain(p *node.Intent, m node.Done) (node.Decision, error) {
	p.Count++
	s.wait(p)
	s.look(p)
	s.d.Effects[len(s.d.Effects)-1].Hold = m.Poll
	return s.commit()
}
