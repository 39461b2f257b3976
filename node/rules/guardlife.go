// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"strings"

	"ferrite/node"
)

// settleBMCTask drops the task of a flow that fails, if the failure proves that the BMC has no work. Any other failure leaves it.
func (s *step) settleBMCTask(i *node.Intent, cause node.Kind) {
	if i == nil || len(i.Steps) == 0 || i.Waits == node.WaitPerson {
		return
	}
	if !s.n.Guard.HasTask() { // a restore fails flows without a message
		s.trackFlow(i)
	}
	t, _ := s.n.BMCTask()
	done, _ := s.msg.(node.Done)
	if i.RebootsForBMC() && done.Err != "" {
		s.n.Guard.NoteFailedSwitch(false)
	}
	var proven bool
	switch _, open := i.CurrentPart(); {
	case s.beginsBMCTask(i): // the BMC has refused the request, or it was not sent
		proven = done.Err != "" && !done.Unknown && i.Task == ""
	case !open: // an abort between two steps
		_, waits := s.nextWait(i)
		endedWithoutBoot := t.Ended && !t.InBoot && t.Booted.IsZero()
		proven = !waits || endedWithoutBoot
	case s.awaits(i.Steps[0]): // the driver has seen the work fail
		proven = cause == node.Internal && done.Err != ""
	}
	switch previous, remains := t.Previous(); {
	case !proven, t.Deferred:
	case remains:
		s.n.Guard.Record(previous)
	default:
		s.n.Guard.Forget()
	}
}

// guardReason is the reason of the guard's hold. A conductor of 0.5.0 knows that hold only by this text.
const guardReason = "The BMC has unfinished work: see bmc_task in driver_internal_info. This maintenance ends with that work."

// keepGuard runs in every commit. A node whose task has outlived its flow is in maintenance and has its guard raised, however the
// flow has ended. So clients see the guard, and do not retry.
func (s *step) keepGuard() {
	n := s.n
	s.trackBMCTask()
	if n.Guard.HasTask() {
		s.noteLateBoot()
	}
	t, kept := n.KeptBMCTask()
	maintenanceUnset := s.old.Maintenance && !n.Maintenance && s.endsMaintenance()
	if kept && maintenanceUnset && s.endsWithMaintenance(t) {
		s.releaseGuard()
	} else if kept {
		s.raiseGuard(t)
	}
	if !n.Maintenance {
		n.Guard.Lower()
	}
}

// endsMaintenance reports whether the message is a request that can end a maintenance.
func (s *step) endsMaintenance() bool {
	switch s.msg.(type) {
	case node.SetMaintenance, node.UpdateNode:
		return true
	default:
		return false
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

// onTaskSeen stores the look, unless the machine was switched or the record has changed meanwhile.
func (s *step) onTaskSeen(m node.TaskSeen) (node.Decision, error) {
	t, kept := s.n.KeptBMCTask()
	if !kept || s.n.Intent != nil || !t.Equal(m.Was) {
		return node.Decision{}, nil
	}
	m.Is.Path, m.Is.Job = cmp.Or(m.Is.Job, m.Is.Path), ""
	starts := s.repeatsStart(m) // before the guard's maintenance ends
	switch previous, remains := m.Is.Previous(); {
	case m.Over && remains:
		s.history("conductor", strings.TrimSpace(fmt.Sprintf("The guard stays for %s, although %s has ended. %s", previous, m.Is, m.Is.Failure)), m.Is.Failure != "")
		s.n.Guard.Record(previous)
	case m.Over && m.Is.Failure != "":
		s.liftGuard(fmt.Sprintf("The guard is lifted, because %s has failed: %s", m.Is, m.Is.Failure), true)
	case m.Over:
		s.liftGuard(fmt.Sprintf("The guard is lifted, because %s has ended.", m.Is), false)
	case t.Equal(m.Is) && s.n.Maintenance:
		return node.Decision{}, nil
	default:
		s.n.Guard.Record(m.Is)
	}
	if starts {
		s.repeatStart()
	}
	return s.commit()
}
