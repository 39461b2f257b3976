// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
	"strings"
	"testing"
)

func TestARequestForAForbiddenStepIsRefused(t *testing.T) {
	step := func(name string, priority int) []StepSpec {
		kind, step, _ := strings.Cut(name, ".")
		return []StepSpec{{Interface: kind, Step: step, Priority: priority}}
	}
	for _, c := range []struct {
		state   State
		m       SetProvision
		setting string // that refuses it, "" = none does
	}{
		{Manageable, SetProvision{Verb: "clean", CleanSteps: step("bios.factory_reset", 0)}, "api.disallow_clean_steps"},
		{Manageable, SetProvision{Verb: "clean", CleanSteps: step("deploy.reboot", 0), DisableRamdisk: true}, "api.disallow_clean_steps"},
		{Manageable, SetProvision{Verb: "clean", CleanSteps: []StepSpec{{Interface: "power", Step: "reboot", OnChildren: true}}}, "api.disallow_clean_steps"},
		{Manageable, SetProvision{Verb: "clean", CleanSteps: step("firmware.update", 0)}, ""},
		{Available, SetProvision{Verb: "active", DeploySteps: step("raid.apply_configuration", 90)}, "api.disallow_deploy_steps"},
		{Active, SetProvision{Verb: "rebuild", DeploySteps: step("raid.apply_configuration", 90)}, "api.disallow_deploy_steps"},
		{Available, SetProvision{Verb: "active", DeploySteps: step("raid.apply_configuration", 0)}, ""},
		{Active, SetProvision{Verb: "service", ServiceSteps: step("firmware.update", 0)}, "api.disallow_service_steps"},
		{Active, SetProvision{Verb: "service", ServiceSteps: step("bios.factory_reset", 0)}, ""},
	} {
		s := newStory()
		p := &s.env.Policy
		p.NoCleanSteps, p.NoDeploySteps, p.NoServiceSteps = []string{"bios.factory_reset", "power.reboot"}, []string{"raid.apply_configuration"}, []string{"firmware.update"}
		s.n.ProvisionState = c.state
		_, err := Step(s.env, s.n, c.m)
		if c.setting == "" && err != nil || c.setting != "" && (err == nil || kindOf(err) != Invalid || !strings.Contains(err.Error(), c.setting)) {
			t.Errorf("%+v: got %v, wanted a refusal by %q", c.m, err, c.setting)
		}
	}
}

func TestAForbiddenStepFromAnyOtherSourceIsSkipped(t *testing.T) {
	banned := StepSpec{Interface: "bios", Step: "factory_reset", Priority: 90}
	planned := func(s *step, verb string) []StepSpec {
		f := PlanFor(s.env, s.n, SetProvision{Verb: verb}).Flows[0]
		s.noteAll(cleaning, f.Notes)
		return f.Steps
	}
	cleans := func(s *step) []StepSpec { return planned(s, "provide") }
	offered := func(verb string) func(*step) []StepSpec {
		return func(s *step) []StepSpec {
			i := &Intent{Verb: verb, Steps: []StepSpec{{Step: StepPlan}}}
			if err := s.plan(i, []StepSpec{banned}); err != nil {
				t.Fatal(err)
			}
			return i.Steps
		}
	}
	for source, c := range map[string]struct {
		deploys bool
		list    func(*step) []StepSpec
	}{
		"driver": {false, func(s *step) []StepSpec { s.env.Facts.CleanSteps = []StepSpec{banned}; return cleans(s) }},
		"override": {false, func(s *step) []StepSpec {
			s.env.Policy.CleanPriorities = []string{"bios.factory_reset:5"}
			return cleans(s)
		}},
		"runbook": {false, func(s *step) []StepSpec {
			s.env.Facts.Runbook = CleaningRunbook{Name: "A", Steps: []StepSpec{banned}}
			return cleans(s)
		}},
		"agent, cleaning":   {false, offered(VerbClean)},
		"agent, undeploy":   {false, offered(VerbTearDown)},
		"template":          {true, func(s *step) []StepSpec { s.env.Facts.Templates = []StepSpec{banned}; return planned(s, "active") }},
		"agent, deployment": {true, offered(VerbDeploy)},
		"agent, rebuild":    {true, offered(VerbRebuild)},
	} {
		for _, forbidden := range []bool{false, true} { // otherwise the other flow forbids it
			story := newStory()
			s := &step{env: story.env, n: story.n}
			if c.deploys == forbidden {
				s.env.Policy.NoDeploySteps = []string{"bios.factory_reset"}
			} else {
				s.env.Policy.NoCleanSteps = []string{"bios.factory_reset"}
			}
			runs := slices.ContainsFunc(c.list(s), func(st StepSpec) bool { return st.Step == banned.Step })
			told := slices.ContainsFunc(s.d.History, func(e Entry) bool { return strings.Contains(e.Event, "forbids them: bios.factory_reset") })
			if runs == forbidden || told != forbidden {
				t.Errorf("%s, forbidden %t: it runs %t, the history names it %t", source, forbidden, runs, told)
			}
		}
	}
}
