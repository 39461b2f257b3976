// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"fmt"

	"ferrite/node"
	"ferrite/test/safety/internal/model"
	"ferrite/test/safety/internal/timeline"
)

// runStep gives a step to the driver that serves it.
func (j *job) runStep() {
	st, m := j.Step, j.machine
	switch {
	case j.of.Spec.Deploy == "fake", st.Optional(), st.PreparesFile():
	case st.CallsService():
		j.callNeutron()
	case st.Agent, st.Interface == "", st.Interface == "deploy", st.Interface == "rescue":
		j.runInBand()
	case st.Interface == "firmware":
		j.runFirmwareStep()
	case st.Interface == "raid":
		j.onBMC(func() { m.Erase(timeline.RootDisk, timeline.DataDisk) })
	case st.Step == node.StepInsert:
		j.onBMC(func() { m.SetCD(agentFor(j.record)) })
	case st.Step == node.StepEject:
		j.onBMC(func() { m.SetCD(model.Offer{}) })
	}
}

func (j *job) followStep() {
	switch {
	case j.Step.Agent:
		j.pollAgent()
	case j.Step.Interface == "firmware":
		j.pollFirmware()
	}
}

// agent returns the agent that the record names; nil = it does not answer.
func (j *job) agent() *model.Agent {
	a, info := j.machine.Agent, j.record.DriverInternalInfo
	if a == nil || info["agent_url"] == nil || info["agent_secret_token"] != a.Token {
		return nil
	}
	return a
}

func (j *job) runInBand() {
	a, st := j.agent(), j.Step
	endsAgent := st.Step == "tear_down_agent"
	if a == nil {
		if !endsAgent { // otherwise a power step has ended it already
			j.done.Err, j.done.Gone = "connection refused", true
		}
		return
	}
	id := fmt.Sprint(j.Op, "/", len(j.record.Intent.Steps), "/", j.record.Intent.Tries)
	j.through(j.machine.Faults.Agent.Strike(), func() {
		switch {
		case st.Step == node.StepPlan:
			j.done.Learned = &node.Learned{Steps: agentSteps(j.record.ProvisionState)}
		case endsAgent && j.record.Intent.StaysOn:
			j.machine.Agent = nil
		case endsAgent:
			j.machine.SwitchOff()
		case st.Agent:
			a.Begin(id, st.Step)
		}
	})
	if st.Agent && j.done.Err == "" {
		j.done.Task = id
	}
}

// agentSteps returns what the agent offers in a flow. Steps with a priority run unasked.
func agentSteps(state node.State) []node.StepSpec {
	steps := []node.StepSpec{
		{Interface: "deploy", Step: model.EraseStep},
		{Interface: "deploy", Step: model.FailStep},
		{Interface: "deploy", Step: "burnin_cpu"},
		{Interface: "deploy", Step: "example_reboot", Kept: true, Reboot: true},
	}
	switch state {
	case node.Cleaning:
		steps[0].Priority = 10
	case node.Deploying:
		steps = append(steps, node.StepSpec{Interface: "deploy", Step: model.WriteStep})
	default:
	}
	return steps
}

func (j *job) pollAgent() {
	var c *model.Command
	if a := j.agent(); a != nil {
		c = a.Command(j.Task)
	}
	switch {
	case c == nil:
		j.done.Err, j.done.Gone = "the agent does not know the command", true
	case !c.Ended:
		j.done.Task = j.Task
	case c.Failed:
		j.done.Err = "the step has failed"
	}
}
