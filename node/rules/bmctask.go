// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"

	"ferrite/node"
)

// followedBy returns the record for the request of a step. Updates that wait for the flow's reboot stay in it.
func followedBy(t node.BMCTask, step string) node.BMCTask {
	next := node.BMCTask{Step: step, Earlier: t.Earlier}
	if t.Deferred {
		t.Earlier = nil
		next.Earlier = append(slices.Clone(next.Earlier), t)
	}
	return next
}

// beginsBMCTask reports whether a flow's current phase sends a request that may leave the BMC with work. Even a failed request may.
func (s *step) beginsBMCTask(i *node.Intent) bool {
	st, class := i.Steps[0], i.Class
	if i.Released != nil {
		class = i.Released.Class
	}
	mayLeaveTask := st.Kept || st.Interface == "firmware" || st.Interface == "bios"
	if st.Agent || st.OnChildren || !mayLeaveTask {
		return false
	}
	if p, open := i.CurrentPart(); !open || !p.Runs() {
		return false
	}
	if class == node.Once {
		return true
	}
	if st.Interface != "bios" || st.Kept {
		return false
	}
	t, _ := s.n.BMCTask() // a release and a restore know no drivers
	return t.Step == st.Name() || s.env.Facts.Drivers.Of(s.n, "bios").OutOfBand
}

// awaits reports whether a step only waits for work that the BMC has begun. Without its driver, every follow-up is taken for such a step.
func (s *step) awaits(st node.StepSpec) bool {
	if !st.Kept || st.Agent {
		return false
	}
	row := stepRow(s.env.Facts.Drivers, s.n, st)
	return row == nil || row.Awaits
}

// awaitingBMC counts the steps at the head of a list that wait for work which the BMC has begun. A task may vanish before the firmware is
// written, so the machine is safe only after the last of them.
func (s *step) awaitingBMC(steps []node.StepSpec) int {
	for k, st := range steps {
		if row := stepRow(s.env.Facts.Drivers, s.n, st); !st.Kept || row == nil || !row.Awaits {
			return k
		}
	}
	return len(steps)
}

// nextWait returns the step that waits for the BMC now, or will after a reboot.
func (s *step) nextWait(i *node.Intent) (node.StepSpec, bool) {
	for k, st := range i.Steps {
		if k == 0 {
			if _, open := i.CurrentPart(); !open {
				continue
			}
		}
		if s.awaits(st) {
			return st, true
		}
		if _, power := node.BuiltInSteps[st.Step]; st.Agent || !power && !st.Is("", node.StepBoot) {
			break
		}
	}
	return node.StepSpec{}, false
}

// trackBMCTask keeps the node's task in step with its running flow. It runs before every rule too, because a flow that 0.2.0
// has begun has no task in the record.
func (s *step) trackBMCTask() {
	if i := s.n.RunningFlow(); i != nil {
		s.trackFlow(i)
	}
}

func (s *step) trackFlow(i *node.Intent) {
	t, known := s.n.BMCTask()
	if s.beginsBMCTask(i) {
		if !known {
			s.n.Guard.Record(node.BMCTask{Step: i.Steps[0].Name()})
		}
		return
	}
	wait, open := s.nextWait(i)
	path := node.Text(wait.Args["task"])
	alwaysHasWork := wait.Interface == "firmware" || wait.Interface == "bios"
	otherTask := path != "" && t.Path != "" && path != t.Path
	switch {
	case !open:
		s.n.Guard.Forget()
	case !known && path == "" && !alwaysHasWork: // it may wait before anything has begun
	case !known, otherTask:
		s.n.Guard.Record(node.BMCTask{Step: wait.Name(), Path: path})
	case t.Job != "": // the steps follow the job, on any conductor
		i.Steps = slices.Clone(i.Steps)
		for k, st := range i.Steps {
			if t.Path != "" && st.Args["task"] == t.Path {
				i.Steps[k].Args = node.With(st.Args, "task", t.Job)
			}
		}
		t.Path, t.Job = t.Job, ""
		s.n.Guard.Record(t)
	case t.Path == "" && path != "":
		t.Path = path
		s.n.Guard.Record(t)
	}
}

// noteEffect records what an effect is about to do to the BMC's work. It is committed before the effect runs.
func (s *step) noteEffect(i *node.Intent, e node.Effect) {
	s.noteShutdown(i)
	sendsStep := e.Kind == node.RunStep && !e.Again
	switch {
	case sendsStep && s.n.RunningFlow() == i && s.beginsBMCTask(i):
		t, _ := s.n.BMCTask()
		s.n.Guard.Record(followedBy(t, i.Steps[0].Name()))
	case e.Kind == node.DrivePower && e.Act.Final() == node.PowerOn:
		if e.Act != node.PowerOn || !e.Read || s.n.PowerState != node.PowerOn { // else it should find the machine on: see noteLateBoot
			s.n.Guard.NoteBoot(s.env.Now)
		}
	}
}

// noteLateBoot records the end of a power on, which may come long after its commit, or find the machine off against the record.
// A reboot that has failed, or has never seen the machine off, proves no boot.
func (s *step) noteLateBoot() {
	done, ok := s.msg.(node.Done)
	i := s.old.Intent
	sentNothing := done.Already || done.ReadErr != ""
	endsCommand := ok && i != nil && !sentNothing
	if !endsCommand || preparesPower(i) {
		return
	}
	cameUp := done.Err == "" && done.State == node.PowerOn
	rebooted := i.IsPowerAction() && i.Target.Final() == node.PowerOn && cameUp
	switchedOn := i.IsPowerAction() && i.Target == node.PowerOn || i.Switches() == node.PowerOn
	if rebooted || switchedOn {
		s.n.Guard.NoteBoot(s.env.Now)
	}
	reboots := i.IsPowerAction() && i.Target.IsReboot() || i.RebootsForBMC()
	failed := done.Err != "" || i.OffErr != ""
	if reboots && failed {
		s.n.Guard.DoubtBoot()
	}
}

// awaitsFirmware reports whether the current step waits for a firmware task. Such a step has no phase before its wait, so doubt
// cannot keep the flow from following what the BMC already does.
func (s *step) awaitsFirmware(i *node.Intent) bool {
	if !i.OnBMC() {
		return false
	}
	row := stepRow(s.env.Facts.Drivers, s.n, i.Steps[0])
	return row != nil && row.FirmwareTask
}

// awaitFirmware begins that wait.
func (s *step) awaitFirmware(i *node.Intent) (node.Decision, error) {
	i.Task = i.Steps[0].Name()
	e := s.nextStep(i)
	i.Phase, i.Class = e.Phase, e.Class
	return s.pause(node.WaitTask)
}

// noteProgress stores what a poll has found out about the task.
func (s *step) noteProgress(l *node.Learned) {
	if l != nil && l.Task != nil && s.n.Guard.HasTask() {
		s.n.Guard.Record(*l.Task)
	}
}
