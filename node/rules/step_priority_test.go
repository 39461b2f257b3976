// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"strconv"
	"strings"
	"testing"

	"ferrite/node"
	"ferrite/node/flowplan"
)

func TestCleanStepPriorityOverride(t *testing.T) {
	story := newStory()
	story.n.ProvisionState = node.Cleaning
	story.env.Facts.CleanSteps = []node.StepSpec{{Interface: "vendor", Step: "log_passthrough", Priority: 1}}
	offered := []node.StepSpec{{Interface: "deploy", Step: "erase_devices", Priority: 10}, {Interface: "deploy", Step: "burnin_cpu"}}
	for overrides, want := range map[string]string{
		"":            "erase_devices log_passthrough",
		"bios.nope:5": "erase_devices log_passthrough",
		"vendor.log_passthrough:0 deploy.erase_devices:0 deploy.burnin_cpu:3": "burnin_cpu",
		"raid.delete_configuration:50 bios.factory_reset:50":                  "factory_reset delete_configuration erase_devices log_passthrough",
	} {
		story.env.Policy.CleanPriorities = strings.Fields(overrides)
		s := &step{env: story.env, n: story.n}
		i := &node.Intent{Verb: node.VerbClean, Steps: flowplan.For(s.env, s.n, node.SetProvision{Verb: "provide"}).Flows[0].Steps}
		i.Steps = append([]node.StepSpec{{Step: node.StepPlan}}, i.Steps...)
		if err := s.plan(i, offered); err != nil {
			t.Fatal(err)
		}
		var names []string
		for _, st := range i.Steps[1:] {
			names = append(names, st.Step)
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%q: steps %q, wanted %q", overrides, got, want)
		}
	}
}

func TestOnlyOfferedStepsThatWouldRunCountTowardsTheLimit(t *testing.T) {
	story := newStory()
	story.n.ProvisionState = node.Cleaning
	for priority, refused := range []bool{false, true} {
		offered := []node.StepSpec{{Interface: "deploy", Step: "erase_devices", Priority: 10}}
		for k := range node.MaxSteps {
			offered = append(offered, node.StepSpec{Interface: "deploy", Step: strconv.Itoa(k), Priority: priority})
		}
		s := &step{env: story.env, n: story.n}
		i := &node.Intent{Verb: node.VerbClean, Steps: flowplan.For(s.env, s.n, node.SetProvision{Verb: "provide"}).Flows[0].Steps}
		i.Steps = append([]node.StepSpec{{Step: node.StepPlan}}, i.Steps...)
		if err := s.plan(i, offered); (err != nil) != refused || refused && !strings.Contains(err.Error(), "wanted at most 10000") {
			t.Errorf("steps with priority %d: error %v", priority, err)
		}
	}
}
