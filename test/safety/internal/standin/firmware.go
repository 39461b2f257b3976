// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"errors"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/test/safety/internal/model"
)

const (
	taskPoll = 15 * time.Second
	taskPath = "/redfish/v1/TaskService/Tasks/1"
)

func followUp(step string, args map[string]any) node.StepSpec {
	return node.StepSpec{Interface: "firmware", Step: step, Args: args, Kept: true}
}

// runFirmwareStep answers with the follow-ups of the Redfish driver.
func (j *job) runFirmwareStep() {
	switch args := j.Step.Args; j.Step.Step {
	case "update":
		var components []any
		settings, _ := args["settings"].([]any)
		for _, item := range settings {
			image, _ := item.(map[string]any)
			components = append(components, image["component"])
		}
		j.sendImage(components)
	case "flash_image":
		j.sendImage([]any{args["component"]})
	case "restart_bmc":
		j.site.Reached["restart of a BMC"]++
		if !j.Again { // the driver sends it at most once
			j.onBMC((*model.Machine).RestartBMC)
		}
	default:
		j.done.Task = j.Step.Step
	}
}

// sendImage sends the first of at most two images. One that is staged then shares the reboot of the second.
func (j *job) sendImage(components []any) {
	component, _ := components[0].(string)
	if !j.onBMC(func(m *model.Machine) { m.Update(component, j.record.UUID) }) {
		return
	}
	staging := followUp("await_task", map[string]any{"task": taskPath, "firmware": component, "staged": true})
	then := []node.StepSpec{
		followUp("await_task", map[string]any{"task": taskPath, "firmware": component}),
		followUp("await_version", map[string]any{"component": component}),
	}
	switch {
	case len(components) > 1:
		staging.Args["more"] = true
		then = []node.StepSpec{staging, followUp("flash_image", map[string]any{"component": components[1]})}
	case component == "bios": // the order of cluster version 3
		off := followUp("await_task", map[string]any{"task": taskPath, "firmware": component, "off": true})
		then = append([]node.StepSpec{staging, node.ShutdownStep, off, node.StartStep}, then...)
	case component != "bmc":
		then = append([]node.StepSpec{staging, node.RebootStep}, then...)
	}
	t, _ := j.record.BMCTask()
	t.Path, t.Component = taskPath, component
	j.keep(t, then...)
}

func (j *job) keep(t node.BMCTask, then ...node.StepSpec) {
	j.done.Learned = &node.Learned{Task: &t, Then: then}
}

// shown returns a task's record after a look at the BMC.
func shown(t node.BMCTask, m *model.Machine) node.BMCTask {
	t.Seen = t.Seen || len(m.Tasks) > 0
	t.Staged = len(m.Tasks) > 0 && !m.Has(model.Writing)
	t.AsksRestart = m.Has(model.AwaitsRestart)
	return t
}

func (j *job) pollFirmware() {
	m, err := j.site.reach(j.of, j.record)
	if err != nil {
		j.done.Err = err.Error()
		return
	}
	if !m.Activates() && m.NextCommand() != model.Sound { // the driver waits for a BMC that restarts
		j.done.Err = "the task has not ended in time"
		return
	}
	t, _ := j.record.BMCTask()
	t = shown(t, m)
	staging := j.Step.Args["staged"] == true
	switch {
	case m.Has(model.Writing):
		j.done.Task, j.done.Poll = j.Task, taskPoll
		j.keep(t)
	case t.SwitchFailed:
		t.SwitchFailed = false
		j.keep(t, switchAgain(j.Step), j.Step)
	case j.Step.Args["off"] == true:
		j.keep(t)
	case t.AsksRestart:
		j.keep(t, followUp("restart_bmc", nil), j.Step)
	case t.Staged && !staging:
		j.done.Err = "the boot has not written the image"
	case t.Staged && j.Step.Args["more"] == true:
		j.site.Reached["deferred image"]++
		t.Deferred = true
		j.keep(t)
	default:
		j.keep(t)
	}
}

// switchAgain returns the step that repeats the power command before a wait.
func switchAgain(wait node.StepSpec) node.StepSpec {
	st := node.StartStep
	if wait.Args["off"] == true {
		st = node.ShutdownStep
	}
	st.Args = node.With(st.Args, node.LastTryArg, true)
	return st
}

// watchTask looks at a task that has outlived its flow. Nothing proves the end of one that the BMC has never shown.
func (s *Site) watchTask(n *Node) {
	t, kept := n.KeptBMCTask()
	if !kept {
		return
	}
	m, err := s.reach(n, n.Node)
	if err != nil || m.Dead() {
		return
	}
	s.Reached["task after its flow"]++
	traced := t.Path != "" || t.Seen || len(t.Earlier) > 0
	s.tell(n, node.TaskSeen{Was: t, Is: shown(t, m), Over: traced && len(m.Tasks) == 0})
}

// flashing reports whether the machine has an unfinished update that this node must know of.
func (n *Node) flashing() bool {
	return slices.ContainsFunc(n.Machine.Tasks, func(t *model.Task) bool {
		return t.Sender == n.UUID && !slices.Contains(n.unwatched, t)
	})
}

func (s *Site) checkGuard(n *Node) {
	if n.flashing() && !n.Guard.HasTask() {
		s.Fail(n, errors.New("S17: the node has forgotten the BMC's task"))
	}
}
