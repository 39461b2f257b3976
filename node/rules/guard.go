// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"

	"ferrite/node"
)

// endsWithMaintenance reports whether unsetting maintenance releases the guard of a task that no flow follows. A hold has asked a person to look.
func (s *step) endsWithMaintenance(t node.BMCTask) bool {
	return t.Untraced() && (s.old.ProvisionState.Row().Hold || s.env.Waited(s.old.ProvisionUpdatedAt) >= node.UntracedTime)
}

// losesGuard reports whether a change of the record would keep a conductor from watching or guarding the node's task.
func (s *step) losesGuard(m node.Msg) bool {
	if s.n.Guard.State() == node.GuardOff {
		return false
	}
	t, known := s.n.BMCTask()
	needsMaintenance := known && s.n.RunningFlow() == nil && !s.endsWithMaintenance(t) // the guard would set it again
	switch m := m.(type) {
	case node.SetMaintenance:
		endsMaintenance := !m.On && len(s.n.HoldsAfter(m)) == 0
		return needsMaintenance && endsMaintenance
	case node.UpdateNode:
		after := step{n: s.n.Clone()}
		after.assign(m)
		endsMaintenance := !after.n.Maintenance && slices.Contains(m.Changed, "maintenance")
		return needsMaintenance && endsMaintenance || !s.sameMachine(after.n, t.Interface())
	default:
		return false
	}
}

// sameMachine reports whether a changed node reaches the same machine through the same drivers, and has its power from the same parent.
func (s *step) sameMachine(b *node.Node, kind string) bool {
	a, d := s.n, s.env.Facts.Drivers
	b.Resolved = ""
	unresolved := *a
	unresolved.Resolved = ""
	sameDrivers := a.Driver == b.Driver && a.Interfaces["power"] == b.Interfaces["power"] && a.Interfaces[kind] == b.Interfaces[kind]
	sameFeed := !a.Fed() || b.Fed() && a.ParentNode == b.ParentNode
	sameAddress := d.MachineOf(&unresolved) == d.MachineOf(b) || a.WrongMachine() // I3: the task can only be watched at another one
	return sameDrivers && sameAddress && sameFeed
}

// mayPowerOffAfter reports whether the machine of a failed or aborted flow may be powered off.
func (s *step) mayPowerOffAfter(i *node.Intent) bool { return !i.BusyBMC() && s.n.BMCBusy() == "" }

// mayEndAfterStep reports whether an abort may end a flow after its current step. It waits for the work that the BMC has begun, but
// not for a reboot that would only begin it. A machine that is off for the BMC's work is started first.
func (s *step) mayEndAfterStep(i *node.Intent) bool {
	offForTask := i.Stopped != "" && s.n.Guard.HasTask()
	return !i.RebootsForBMC() && !offForTask && s.awaitingBMC(i.Steps[1:]) == 0
}

// retriesBoot reports whether a machine that does not come up is switched off and on. A boot that writes firmware takes its time.
func (s *step) retriesBoot(i *node.Intent) bool {
	return s.env.Policy.BootRetry > 0 && i.Revived < mostRevived && !i.UnderWay().Kept
}

// mayReviveNow reports whether a lost agent may be booted again in the middle of the current step.
func mayReviveNow(i *node.Intent) bool { return !i.OnBMC() }

// stepsBeforeRevival returns the steps that must end before a lost agent is booted again, and those after them. The BMC may still be
// writing in the boot that has lost the agent.
func (s *step) stepsBeforeRevival(i *node.Intent) (first, rest []node.StepSpec) {
	if !i.RebootsForBMC() {
		return nil, i.Steps
	}
	end := 2 + s.awaitingBMC(i.Steps[2:])
	return i.Steps[1:end], i.Steps[end:]
}
