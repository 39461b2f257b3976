// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"slices"
	"strings"
)

// coreSteps install a machine by its agent (spec agent.md section 6).
var coreSteps = []StepSpec{
	{Interface: "deploy", Step: "deploy", Priority: 100},
	{Interface: "deploy", Step: "write_image", Priority: 80, Agent: true, Kept: true},
	{Interface: "deploy", Step: "prepare_instance_boot", Priority: 60},
	{Interface: "deploy", Step: "tear_down_agent", Priority: 40},
	{Interface: "deploy", Step: "switch_to_tenant_network", Priority: 30},
	{Interface: "deploy", Step: "boot_instance", Priority: 20},
}

// deploySteps are the steps of a deployment. Those of the request come before those of deploy templates, and both before ours;
// priority 0 disables a step (spec flows.md section 2).
func (s *step) deploySteps(wanted []StepSpec) []StepSpec {
	steps := slices.Clone(coreSteps)
	driver := s.env.Facts.Drivers.Of(s.n, "deploy")
	inBand := s.agentWorks() && !driver.Netboot && s.n.rootVolume() == ""
	if !inBand {
		steps = steps[:1]
	} else if driver.Install != nil {
		steps = slices.Replace(steps, 1, 3, driver.Install...)
	}
	first := indexSteps(steps)
	for _, from := range [][]StepSpec{s.env.Facts.Templates, wanted} {
		for _, st := range from {
			at, known := first[st.key()]
			if !known {
				first[st.key()] = len(steps)
			}
			if !known || st.OnChildren || steps[at].OnChildren {
				steps = append(steps, st)
				continue
			}
			steps[at].Priority = st.Priority
			if st.Args != nil {
				steps[at].Args = st.Args
			}
		}
	}
	plan := planWithout(steps)
	steps = s.allowed(s.env.Policy.deployBan(), inOrder(slices.DeleteFunc(steps, func(st StepSpec) bool { return st.Priority <= 0 })))
	if !inBand {
		steps = s.withoutAgentSteps(steps)
		for k, st := range steps {
			if st.is("deploy", "deploy") && !st.OnChildren && s.n.rootVolume() == VolumeFibreChannel {
				steps[k] = StepSpec{Step: stepBack}
			}
		}
		return steps
	}
	boots := slices.IndexFunc(steps, func(st StepSpec) bool { return st.Interface == "deploy" && st.Step == "deploy" })
	return s.imageFirst(slices.Insert(steps, boots+1, plan))
}

// disabledSteps is the argument of StepPlan that lists, as interface.step, what must not run even if the agent gives it a priority.
const disabledSteps = "disabled"

// planWithout returns a StepPlan that remembers which of the steps have priority 0.
func planWithout(steps []StepSpec) StepSpec {
	var names []any
	for _, st := range steps {
		if st.Priority <= 0 && !st.OnChildren {
			names = append(names, st.Interface+"."+st.Step)
		}
	}
	if names == nil {
		return StepSpec{Step: StepPlan}
	}
	return StepSpec{Step: StepPlan, Args: map[string]any{disabledSteps: names}}
}

// withoutAgentSteps drops the steps that only an agent could offer. Ironic skips them too (spec fake-driver.md), but silently.
func (s *step) withoutAgentSteps(steps []StepSpec) []StepSpec {
	var skipped []string
	steps = slices.DeleteFunc(steps, func(st StepSpec) bool {
		_, known := builtIn[st.Step]
		if known || st.OnChildren || st.Interface == "deploy" && st.Step == "deploy" || s.env.Facts.Drivers.Of(s.n, st.Interface).Runs(st) {
			return false
		}
		skipped = append(skipped, st.Interface+"."+st.Step)
		return true
	})
	if len(skipped) > 0 {
		s.history(deploying.history, "These deploy steps are skipped, because no driver of the node has them: "+strings.Join(skipped, ", ")+".", false)
	}
	return steps
}

// SkipsRamdisk reports whether the running cleaning or service boots no agent: withAgent has not added its last step.
func (n *Node) SkipsRamdisk() bool {
	i, f := cmp.Or(n.Paused, n.Intent), flowOf[n.ProvisionState]
	return i != nil && (f == cleaning || f == servicing) && !slices.ContainsFunc(i.Steps, func(st StepSpec) bool { return st.Interface == "" || st.Agent })
}

// withAgent wraps steps in an agent boot if they need one; end says what happens to the machine afterwards.
func (s *step) withAgent(steps []StepSpec, end string) []StepSpec {
	if !s.agentWorks() {
		return steps
	}
	return slices.Concat([]StepSpec{{Step: stepBoot}, {Step: StepPlan}}, steps, []StepSpec{{Step: end}})
}
