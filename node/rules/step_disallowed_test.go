// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"
	"strings"
	"testing"

	"ferrite/node"
	"ferrite/node/flowplan"
)

func TestARequestForAForbiddenStepIsRefused(t *testing.T) {
	step := func(name string, priority int) []node.StepSpec {
		kind, step, _ := strings.Cut(name, ".")
		return []node.StepSpec{{Interface: kind, Step: step, Priority: priority}}
	}
	for _, c := range []struct {
		state   node.State
		m       node.SetProvision
		setting string // that refuses it, "" = none does
	}{
		{node.Manageable, node.SetProvision{Verb: "clean", CleanSteps: step("bios.factory_reset", 0)}, "api.disallow_clean_steps"},
		{node.Manageable, node.SetProvision{Verb: "clean", CleanSteps: step("deploy.reboot", 0), DisableRamdisk: true}, "api.disallow_clean_steps"},
		{node.Manageable, node.SetProvision{Verb: "clean", CleanSteps: []node.StepSpec{{Interface: "power", Step: "reboot", OnChildren: true}}}, "api.disallow_clean_steps"},
		{node.Manageable, node.SetProvision{Verb: "clean", CleanSteps: step("firmware.update", 0)}, ""},
		{node.Available, node.SetProvision{Verb: "active", DeploySteps: step("raid.apply_configuration", 90)}, "api.disallow_deploy_steps"},
		{node.Active, node.SetProvision{Verb: "rebuild", DeploySteps: step("raid.apply_configuration", 90)}, "api.disallow_deploy_steps"},
		{node.Available, node.SetProvision{Verb: "active", DeploySteps: step("raid.apply_configuration", 0)}, ""},
		{node.Active, node.SetProvision{Verb: "service", ServiceSteps: step("firmware.update", 0)}, "api.disallow_service_steps"},
		{node.Active, node.SetProvision{Verb: "service", ServiceSteps: step("bios.factory_reset", 0)}, ""},
	} {
		s := newStory()
		p := &s.env.Policy
		p.NoCleanSteps, p.NoDeploySteps, p.NoServiceSteps = []string{"bios.factory_reset", "power.reboot"}, []string{"raid.apply_configuration"}, []string{"firmware.update"}
		s.n.ProvisionState = c.state
		_, err := Step(s.env, s.n, c.m)
		if c.setting == "" && err != nil || c.setting != "" && (err == nil || kindOf(err) != node.Invalid || !strings.Contains(err.Error(), c.setting)) {
			t.Errorf("%+v: got %v, wanted a refusal by %q", c.m, err, c.setting)
		}
	}
}

func TestAForbiddenStepFromAnyOtherSourceIsSkipped(t *testing.T) {
	banned := node.StepSpec{Interface: "bios", Step: "factory_reset", Priority: 90}
	planned := func(s *step, verb string) []node.StepSpec {
		f := flowplan.For(s.env, s.n, node.SetProvision{Verb: verb}).Flows[0]
		s.noteAll(node.CleaningFlow, f.Notes)
		return f.Steps
	}
	cleans := func(s *step) []node.StepSpec { return planned(s, "provide") }
	offered := func(verb string) func(*step) []node.StepSpec {
		return func(s *step) []node.StepSpec {
			i := &node.Intent{Verb: verb, Steps: []node.StepSpec{{Step: node.StepPlan}}}
			if err := s.plan(i, []node.StepSpec{banned}); err != nil {
				t.Fatal(err)
			}
			return i.Steps
		}
	}
	for source, c := range map[string]struct {
		deploys bool
		list    func(*step) []node.StepSpec
	}{
		"driver": {false, func(s *step) []node.StepSpec { s.env.Facts.CleanSteps = []node.StepSpec{banned}; return cleans(s) }},
		"override": {false, func(s *step) []node.StepSpec {
			s.env.Policy.CleanPriorities = []string{"bios.factory_reset:5"}
			return cleans(s)
		}},
		"runbook": {false, func(s *step) []node.StepSpec {
			s.env.Facts.Runbook = node.CleaningRunbook{Name: "A", Steps: []node.StepSpec{banned}}
			return cleans(s)
		}},
		"agent, cleaning": {false, offered(node.VerbClean)},
		"agent, undeploy": {false, offered(node.VerbTearDown)},
		"template": {true, func(s *step) []node.StepSpec {
			s.env.Facts.Templates = []node.StepSpec{banned}
			return planned(s, "active")
		}},
		"agent, deployment": {true, offered(node.VerbDeploy)},
		"agent, rebuild":    {true, offered(node.VerbRebuild)},
	} {
		for _, forbidden := range []bool{false, true} { // otherwise the other flow forbids it
			story := newStory()
			s := &step{env: story.env, n: story.n}
			if c.deploys == forbidden {
				s.env.Policy.NoDeploySteps = []string{"bios.factory_reset"}
			} else {
				s.env.Policy.NoCleanSteps = []string{"bios.factory_reset"}
			}
			runs := slices.ContainsFunc(c.list(s), func(st node.StepSpec) bool { return st.Step == banned.Step })
			told := slices.ContainsFunc(s.d.History, func(e node.Entry) bool { return strings.Contains(e.Event, "forbids them: bios.factory_reset") })
			if runs == forbidden || told != forbidden {
				t.Errorf("%s, forbidden %t: it runs %t, the history names it %t", source, forbidden, runs, told)
			}
		}
	}
}
