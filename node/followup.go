// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "slices"

// RebootStep is the follow-up by which a driver reboots the machine, or powers it on if it is off.
var RebootStep = StepSpec{Interface: "power", Step: "reboot"}

// followUp inserts steps after the current one. Long BMC work thus becomes a series of short steps that the log holds, and a new owner
// continues with the next. A reboot brings up the agent if one is running or needed next.
func (s *step) followUp(then []StepSpec) {
	i := s.n.Intent
	if len(then) == 0 || len(i.Steps) == 0 {
		return
	}
	then, rest := slices.Clone(then), i.Steps[1:]
	running := str(s.n.DriverInternalInfo[agentURL]) != "" && !s.n.SkipsRamdisk()
	for k, st := range then {
		if st.Step == RebootStep.Step && i.Agent && (running || agentIsNext(rest)) {
			then[k], rest = StepSpec{Step: stepBoot, Args: map[string]any{forBMC: true}}, refreshed(rest)
		}
		then[k].Priority = i.Steps[0].Priority
	}
	i.Steps = slices.Concat(i.Steps[:1], then, rest)
}

// forBMC is the argument of a stepBoot that a driver has asked for.
const forBMC = "for_bmc"

// agentIsNext reports whether a step needs the agent before any step boots it.
func agentIsNext(steps []StepSpec) bool {
	k := slices.IndexFunc(steps, func(st StepSpec) bool { return st.needsAgent() || st.bootsAgent() })
	return k >= 0 && !steps[k].bootsAgent()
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
