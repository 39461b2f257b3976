// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/internal/belief"
	"ferrite/node/internal/bmcwork"
)

// bmcWork returns the facts for package bmcwork, whose decisions this file applies (S17).
func (s *step) bmcWork() bmcwork.Facts {
	row := func(st node.StepSpec) *node.StepRow { return stepRow(s.env.Facts.Drivers, s.n, st) }
	return bmcwork.Facts{Env: &s.env, Old: s.old, Node: s.n, Row: row}
}

// trackBMCTask keeps the node's task in step with its running flow. It runs before every rule too, because a flow that 0.2.0
// has begun has no task in the record.
func (s *step) trackBMCTask() {
	if i := s.n.RunningFlow(); i != nil {
		s.trackFlow(i)
	}
}

func (s *step) trackFlow(i *node.Intent) {
	guard, steps := s.bmcWork().Track(i)
	s.n.Guard = guard
	if steps != nil {
		i.Steps = steps
	}
}

// noteEffect records what an effect is about to do to the machine and to the BMC's work.
func (s *step) noteEffect(i *node.Intent, e node.Effect) {
	work := s.bmcWork()
	i.Stopped = work.Stops(i, s.agentRuns())
	s.n.Guard = work.BeforeEffect(i, e)
}

// awaitFirmware begins the wait for a firmware task.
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

// settleBMCTask records what the failure of a flow means for its task.
func (s *step) settleBMCTask(i *node.Intent, cause node.Kind) {
	if i == nil || len(i.Steps) == 0 || i.Waits == node.WaitPerson {
		return
	}
	if !s.n.Guard.HasTask() { // a restore fails flows without a message
		s.trackFlow(i)
	}
	done, _ := s.msg.(node.Done)
	s.n.Guard = s.bmcWork().AfterFailure(i, cause, done)
}

// losesGuard reports whether a change of the record would keep a conductor from watching or guarding the node's task.
func (s *step) losesGuard(m node.Msg) bool {
	if s.n.Guard.State() == node.GuardOff {
		return false
	}
	work := s.bmcWork()
	switch m := m.(type) {
	case node.SetMaintenance:
		endsMaintenance := !m.On && len(s.n.HoldsLeftBy(s.env.Meta, m)) == 0
		return work.NeedsMaintenance() && endsMaintenance
	case node.UpdateNode:
		after := step{n: s.n.Clone()}
		after.assign(m)
		endsMaintenance := !after.n.Maintenance && slices.Contains(m.Changed, "maintenance")
		return work.NeedsMaintenance() && endsMaintenance || !work.SameMachine(*after.n)
	default:
		return false
	}
}

// guardReason is the reason of the guard's hold. A conductor of 0.5.0 knows that hold only by this text.
const guardReason = "The BMC has unfinished work: see bmc_task in driver_internal_info. This maintenance ends with that work."

// keepGuard runs in every commit. A node whose task has outlived its flow is in maintenance and has its guard raised, however the
// flow has ended. So clients see the guard, and do not retry.
func (s *step) keepGuard() {
	n := s.n
	s.trackBMCTask()
	done, answered := s.msg.(node.Done)
	was := s.old.Intent
	endsCommand := answered && was != nil && !preparesPower(was)
	if n.Guard.HasTask() && endsCommand {
		n.Guard = bmcwork.AfterCommand(n.Guard, was, done, s.env.Now)
	}
	t, kept := n.KeptBMCTask()
	if kept && s.bmcWork().ReleasedBy(s.msg, t) {
		s.releaseGuard()
	} else if kept {
		s.raiseGuard(t)
	}
	if !n.Maintenance {
		n.Guard.Lower()
	}
}

func (s *step) raiseGuard(t node.BMCTask) {
	n, flow := s.n, s.old.ProvisionState.Flow()
	if n.Guard.Raise() {
		warning := t.Warning(n)
		n.GuardWarning = warning
		s.history(cmp.Or(flow.History, "conductor"), warning, true)
		if n.LastError != "" && !strings.HasSuffix(n.LastError, ".") {
			n.LastError += "."
		}
		n.AddError(warning)
	}
	s.protect(node.Hold{Kind: node.HoldGuard, Reason: guardReason, Fault: flow.Fault})
}

// liftGuard forgets the node's task, and ends its hold.
func (s *step) liftGuard(text string, failed bool) {
	n := s.n
	n.Guard.Lift()
	n.EndHolds(node.HoldGuard)
	if before, found := n.ErrorBeforeGuard(); found {
		n.LastError = before + text
	}
	n.GuardWarning = ""
	s.history("conductor", text, failed)
}

// releaseGuard lifts the guard on an operator's word.
func (s *step) releaseGuard() {
	work := s.old.Guarded()
	s.liftGuard(fmt.Sprintf("The guard for %s was released by %s, without proof that it has ended.", work, by(s.env.Meta.By)), true)
}

// noteMissedStart runs when a request has failed to switch a guarded machine on. Some BMCs begin staged work as soon as a reboot
// has switched the machine off, and refuse or ignore its power-on while they write. onTaskSeen repeats that power-on, unless another power
// request or a restore has dropped the expectation.
func (s *step) noteMissedStart(i *node.Intent, m node.Done) {
	n := s.n
	_, kept := n.KeptBMCTask()
	if !kept || i.Phase != phaseOn || m.State == node.PowerOn {
		return
	}
	if n.PowerState == node.PowerOn { // from before the reboot; "off" would make the power sync undo a late start (P8)
		n.PowerState = node.PowerUnknown
	}
	belief.Expect(&s.env, s.n, node.PowerOn)
	n.LastError = strings.TrimSuffix(n.LastError, ".") + "." + n.StartAdvice()
}

// onTaskSeen stores the look, and lifts the guard if the work is over.
func (s *step) onTaskSeen(m node.TaskSeen) (node.Decision, error) {
	work := s.bmcWork()
	t, isNews := work.News(m)
	if !isNews {
		return node.Decision{}, nil
	}
	starts := work.StartIsDue(m) && s.mayRepeatStart() // before the guard's maintenance ends
	switch previous, remains := t.Previous(); {
	case m.Over && remains:
		s.history("conductor", strings.TrimSpace(fmt.Sprintf("The guard stays for %s, although %s has ended. %s", previous, t, t.Failure)), t.Failure != "")
		s.n.Guard.Record(previous)
	case m.Over && t.Failure != "":
		s.liftGuard(fmt.Sprintf("The guard is lifted, because %s has failed: %s", t, t.Failure), true)
	case m.Over:
		s.liftGuard(fmt.Sprintf("The guard is lifted, because %s has ended.", t), false)
	default:
		s.n.Guard.Record(t)
	}
	if starts {
		s.history("conductor", "The power-on that has failed is repeated, because the BMC's task has ended.", false)
		s.n.LastError = ""
		s.openPower(node.PowerOn, 0, false)
	}
	return s.commit()
}

func (s *step) mayRepeatStart() bool {
	f := &s.env.Facts
	return s.mayCleanUp() && f.PowerInvalid == "" && !gateStops(f, s.n, gate.Starts, gate.Operator)
}
