// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"
	"strings"
)

// A site may forbid steps, for each kind of flow. As in Ironic, a request that names one is refused, and one from any other source is
// left out. The parts of an allowed step, such as the reboot of a firmware update, are not steps of their own.

// stepBan is a setting that forbids steps.
type stepBan struct {
	setting string
	flow    *flow
	names   []string // interface.step
}

func (p *Policy) cleanBan() stepBan {
	return stepBan{"api.disallow_clean_steps", cleaning, p.NoCleanSteps}
}

func (p *Policy) deployBan() stepBan {
	return stepBan{"api.disallow_deploy_steps", deploying, p.NoDeploySteps}
}

func (p *Policy) serviceBan() stepBan {
	return stepBan{"api.disallow_service_steps", servicing, p.NoServiceSteps}
}

// covers reports whether a step is forbidden. The conductor runs a built-in step under any interface, so any of its names forbids it.
func (b stepBan) covers(st StepSpec) bool {
	_, anyInterface := builtIn[st.Step]
	return slices.ContainsFunc(b.names, func(name string) bool {
		kind, step, _ := strings.Cut(name, ".")
		return step == st.Step && (anyInterface || kind == st.Interface)
	})
}

// checkBanned refuses a request that names a forbidden step, itself or by a runbook. Priority 0 only disables a deploy step.
func (p *planner) checkBanned(m SetProvision) {
	deploys := slices.DeleteFunc(slices.Clone(m.DeploySteps), func(st StepSpec) bool { return st.Priority <= 0 })
	for _, list := range []struct {
		ban   stepBan
		steps []StepSpec
	}{{p.policy.cleanBan(), m.CleanSteps}, {p.policy.deployBan(), deploys}, {p.policy.serviceBan(), m.ServiceSteps}} {
		if i := slices.IndexFunc(list.steps, list.ban.covers); i >= 0 {
			p.report(ProblemSteps, "", plainly, fmt.Sprintf("Step %s.%s is not allowed: the setting %s forbids it. Leave it out, or ask an operator.",
				list.steps[i].Interface, list.steps[i].Step, list.ban.setting))
		}
	}
}

// filter returns the steps without the forbidden ones, and a line for the history that names those; "" = there are none.
func (b stepBan) filter(steps []StepSpec) (allowed []StepSpec, note string) {
	var names []string
	for _, st := range steps {
		if b.covers(st) {
			names = append(names, st.Interface+"."+st.Step)
		}
	}
	if names == nil {
		return steps, ""
	}
	return slices.DeleteFunc(slices.Clone(steps), b.covers), fmt.Sprintf("These steps are skipped, because the setting %s forbids them: %s.", b.setting, strings.Join(names, ", "))
}

// allowed returns those of the steps that the flow may run.
func (f *PlannedFlow) allowed(ban stepBan, steps []StepSpec) []StepSpec {
	steps, note := ban.filter(steps)
	if note != "" {
		f.Notes = append(f.Notes, note)
	}
	return steps
}

// allowedOffers returns those of the agent's own steps that the running cleaning or deployment may add.
func (s *step) allowedOffers(i *Intent, steps []StepSpec) []StepSpec {
	ban := s.env.Policy.cleanBan()
	if operations[i.Verb].flow == deploying {
		ban = s.env.Policy.deployBan()
	}
	steps, note := ban.filter(steps)
	if note != "" {
		s.history(ban.flow.history, note, false)
	}
	return steps
}
