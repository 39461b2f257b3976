// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"errors"
	"fmt"

	"ferrite/node"
	"ferrite/test/safety/internal/model"
	"ferrite/test/safety/internal/timeline"
)

// runStep gives a step to the driver that serves it.
func (j *job) runStep() {
	st := j.Step
	switch {
	case j.of.Spec.Deploy == "fake", st.Optional(), st.PreparesFile():
	case st.CallsService():
		j.callNeutron()
	case st.Agent, st.Interface == "", st.Interface == "deploy", st.Interface == "rescue":
		j.runInBand()
	case st.Interface == "firmware":
		j.runFirmwareStep()
	case st.Interface == "raid":
		j.onBMC(func(m *model.Machine) { m.Erase(timeline.RootDisk, timeline.DataDisk) })
	case st.Step == node.StepInsert:
		j.onBMC(func(m *model.Machine) { m.SetCD(agentFor(j.record)) })
	case st.Step == node.StepEject:
		j.onBMC(func(m *model.Machine) { m.SetCD(model.Offer{}) })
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

// agent returns the agent that the record names, on any machine; nil = it does not answer.
func (j *job) agent() *model.Agent {
	info := j.record.DriverInternalInfo
	for _, m := range j.site.world.Machines {
		if a := m.Agent; a != nil && info["agent_url"] != nil && info["agent_secret_token"] == a.Token {
			return a
		}
	}
	return nil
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
	disks, err := j.examine(a, id)
	if err != nil {
		j.done.Err, j.done.Lasting = err.Error(), true
		_, j.done.NoRootDisk = errors.AsType[node.NoRootDiskError](err)
		return
	}
	j.through(a.Machine.Faults.Agent.Strike(), func() {
		j.site.noteAct(j.of, a.Machine, "a step")
		switch {
		case st.Step == node.StepPlan:
			j.done.Learned = &node.Learned{Steps: agentSteps(j.record.ProvisionState), Machine: j.own, Disks: j.diskReport(a, nil)}
			j.edit = func(*Record) { j.of.noteListing(list(a.Machine, a.Disks)) }
		case endsAgent && j.record.Intent.StaysOn:
			a.Machine.Agent = nil
		case endsAgent:
			a.Machine.SwitchOff()
		case st.Agent:
			j.checkDisks(a, disks)
			a.Begin(id, st.Step, disks)
		}
	})
	if st.Agent && j.done.Err == "" {
		j.done.Task = id
	}
}

// examine compares the agent with the node where the driver does, and returns the disks that the step will destroy.
func (j *job) examine(a *model.Agent, id string) ([]*model.Disk, error) {
	st := j.Step
	compares := st.Step == node.StepPlan || st.Interface == "rescue" || st.ChoosesDisks()
	if !compares || a.Command(id) != nil {
		return nil, nil
	}
	present, foreign := j.site.recognize(j.of, a)
	j.site.checkAgent(j.of, a.Machine, foreign)
	j.own, j.done.Stray = present.own, node.StrayOf(foreign)
	if foreign != nil || !st.ChoosesDisks() {
		return nil, foreign
	}
	return j.bindDisks(present)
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
	a := j.agent()
	if a != nil {
		c = a.Command(j.Task)
	}
	switch {
	case c == nil:
		j.done.Err, j.done.Gone = "the agent does not know the command", true
	case !c.Ended:
		j.done.Task = j.Task
	case c.Failed:
		j.done.Err = "the step has failed"
	case j.Step.Step == model.WriteStep:
		j.done.Learned = &node.Learned{Internal: map[string]any{node.DeployedKey: written(j.record, list(a.Machine, a.Disks), c.Disks[0])}}
		j.edit = func(r *Record) { r.imageDisk = c.Disks[0] }
		j.done.Learned.Disks = j.diskReport(a, c.Disks)
	case j.Step.Step == model.EraseStep:
		j.done.Learned = &node.Learned{Disks: j.diskReport(a, c.Disks)}
	}
}
