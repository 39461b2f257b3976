// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/node"
)

// A site may forbid steps, for each kind of flow. As in Ironic, a request that names one is refused, and one from any other source is
// left out. The parts of an allowed step, such as the reboot of a firmware update, are not steps of their own.

// Ban is a setting that forbids steps.
type Ban struct {
	setting string
	Flow    *node.Flow
	names   []string // interface.step
}

// CleanBan returns the steps that no cleaning may run.
func CleanBan(p *node.Policy) Ban {
	return Ban{"api.disallow_clean_steps", node.CleaningFlow, p.NoCleanSteps}
}

// DeployBan returns the steps that no deployment may run.
func DeployBan(p *node.Policy) Ban {
	return Ban{"api.disallow_deploy_steps", node.DeploymentFlow, p.NoDeploySteps}
}

func serviceBan(p *node.Policy) Ban {
	return Ban{"api.disallow_service_steps", node.ServiceFlow, p.NoServiceSteps}
}

// covers reports whether a step is forbidden. The conductor runs a built-in step under any interface, so any of its names forbids it.
func (b Ban) covers(st node.StepSpec) bool {
	_, anyInterface := node.BuiltInSteps[st.Step]
	return slices.ContainsFunc(b.names, func(name string) bool {
		kind, step, _ := strings.Cut(name, ".")
		return step == st.Step && (anyInterface || kind == st.Interface)
	})
}

// checkBanned refuses a request that names a forbidden step, itself or by a runbook. Priority 0 only disables a deploy step.
func (p *planner) checkBanned(m node.SetProvision) {
	deploys := slices.DeleteFunc(slices.Clone(m.DeploySteps), func(st node.StepSpec) bool { return st.Priority <= 0 })
	for _, list := range []struct {
		ban   Ban
		steps []node.StepSpec
	}{{CleanBan(p.policy), m.CleanSteps}, {DeployBan(p.policy), deploys}, {serviceBan(p.policy), m.ServiceSteps}} {
		if i := slices.IndexFunc(list.steps, list.ban.covers); i >= 0 {
			p.report(ProblemSteps, "", plainly, fmt.Sprintf("Step %s.%s is not allowed: the setting %s forbids it. Leave it out, or ask an operator.",
				list.steps[i].Interface, list.steps[i].Step, list.ban.setting))
		}
	}
}

// Filter returns the steps without the forbidden ones, and a line for the history that names those; "" = there are none.
func (b Ban) Filter(steps []node.StepSpec) (allowed []node.StepSpec, note string) {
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
func (f *Flow) allowed(ban Ban, steps []node.StepSpec) []node.StepSpec {
	steps, note := ban.Filter(steps)
	if note != "" {
		f.Notes = append(f.Notes, note)
	}
	return steps
}
