// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// A power cut while flash is written can destroy a board (S17). This file says when a BMC has such work, and how a flow treats its own.
// The gate says what the work forbids to others, and guardlife.go when the guard is raised and lifted.

// onBMC reports whether the current step is work of the BMC that must not be interrupted.
func (i *Intent) onBMC() bool {
	return i != nil && len(i.Steps) > 0 && i.Steps[0].Kept && !i.Steps[0].Agent && i.Waits != WaitPerson
}

// flashes reports whether the current step has the BMC write firmware. Even a failed request may have started that.
func (i *Intent) flashes() bool {
	return i != nil && len(i.Steps) > 0 && i.Steps[0].Interface == "firmware" && !i.Steps[0].Agent && i.Waits != WaitPerson
}

// rebootsForBMC reports whether the machine is rebooted in the middle of a BMC's work. Staged firmware and settings are written in that boot.
func (i *Intent) rebootsForBMC() bool {
	if i == nil || len(i.Steps) < 2 || !i.Steps[1].Kept || i.Waits == WaitPerson {
		return false
	}
	st := i.Steps[0]
	return st.is("", stepBoot) && st.Args[forBMC] == true || st.is(RebootStep.Interface, RebootStep.Step) && !i.Steps[1].Agent
}

// busyBMC reports whether the current step keeps the machine from being switched by anybody else.
func (i *Intent) busyBMC() bool { return i.onBMC() || i.flashes() || i.rebootsForBMC() }

// underWay returns the step whose work an operation waits for.
func (i *Intent) underWay() StepSpec {
	if i.rebootsForBMC() {
		return i.Steps[1]
	}
	return i.Steps[0]
}

// BMCBusy says which work of the BMC forbids cutting the machine's power, and what to do; "" = none.
func (n *Node) BMCBusy() string {
	t, known := n.BMCTask()
	if i := cmp.Or(n.Paused, n.Intent); i.busyBMC() || known && n.runningFlow() != nil {
		return fmt.Sprintf("The BMC of node %s runs step %s, which must not be interrupted. Try again when it has ended; an abort skips the steps after it.", n.UUID, i.underWay().name())
	}
	if known {
		return t.warning(n)
	}
	if name := n.unfinishedStep(); name != "" {
		return fmt.Sprintf("The BMC of node %s may still run step %s, which must not be interrupted. Check on the BMC that its task has ended, then unset maintenance.", n.UUID, name)
	}
	return ""
}

// unfinishedStep names the step of a task that has outlived its flow. A record of 0.2.0 has nothing else.
func (n *Node) unfinishedStep() string {
	if !n.Maintenance {
		return ""
	}
	return str(n.DriverInternalInfo[unfinishedTask])
}

// warning says why a node is guarded after its flow, and how that ends.
func (t BMCTask) warning(n *Node) string {
	release := fmt.Sprintf(`If you have checked on the BMC that nothing is written, run "ferrite node release %s --guard --force"`, n.UUID)
	switch {
	case t.Staged && t.AsksRestart:
		return fmt.Sprintf(`The BMC of node %s keeps %s until it restarts. Run "ferrite node bmc-reset warm %s", or cancel it on the BMC: the guard ends with it. %s.`, n.UUID, t, n.UUID, release)
	case t.Staged:
		return fmt.Sprintf("The BMC of node %s keeps %s for the next boot. Reboot the machine to have it done, or cancel it on the BMC: the guard ends with it. %s.", n.UUID, t, release)
	case t.untraced():
		return fmt.Sprintf("The BMC of node %s may still do %s, which must not be interrupted, and has named no task for it. %s. Unsetting maintenance does the same on hold, or %.0f minutes after the flow has ended.",
			n.UUID, t, release, untracedTime.Minutes())
	default:
		return fmt.Sprintf("The BMC of node %s may still do %s, which must not be interrupted. The guard ends when the BMC shows the end of that work. %s.", n.UUID, t, release)
	}
}

// untraced reports whether the BMC has neither named nor shown the task. The request may never have arrived, so no proof may ever come.
func (t BMCTask) untraced() bool { return t.Path == "" && !t.Seen && len(t.Earlier) == 0 }

// untracedTime is how long after its flow an untraced task outlasts a request to unset maintenance. Metal3 sends one after every failure,
// and nobody has looked at the BMC then.
const untracedTime = 15 * time.Minute

// endsWithMaintenance reports whether unsetting maintenance releases the guard of a task that no flow follows. A hold has asked a person to look.
func (s *step) endsWithMaintenance(t BMCTask) bool {
	return t.untraced() && (fsm[s.old.ProvisionState].Hold || s.env.Now.Sub(s.old.ProvisionUpdatedAt) >= untracedTime)
}

// losesGuard reports whether a change of the record would keep a conductor from watching or heeding the node's task.
func (s *step) losesGuard(m Msg) bool {
	if s.n.DriverInternalInfo[BMCTaskKey] == nil && s.n.DriverInternalInfo[unfinishedTask] == nil {
		return false
	}
	t, known := s.n.BMCTask()
	needsMaintenance := known && s.n.runningFlow() == nil && !s.endsWithMaintenance(t) // the guard would set it again
	switch m := m.(type) {
	case SetMaintenance:
		return !m.On && needsMaintenance
	case UpdateNode:
		after := step{n: s.n.Clone()}
		after.assign(m)
		return needsMaintenance && !after.n.Maintenance && slices.Contains(m.Changed, "maintenance") || !s.sameMachine(after.n, t.Interface())
	default:
		return false
	}
}

// sameMachine reports whether a changed node reaches the same machine through the same drivers, and has its power from the same parent.
func (s *step) sameMachine(b *Node, kind string) bool {
	a, d := s.n, s.env.Facts.Drivers
	b.Resolved = ""
	unresolved := *a
	unresolved.Resolved = ""
	return a.Driver == b.Driver && a.Interfaces["power"] == b.Interfaces["power"] && a.Interfaces[kind] == b.Interfaces[kind] &&
		d.MachineOf(&unresolved) == d.MachineOf(b) && (!a.Fed() || b.Fed() && a.ParentNode == b.ParentNode)
}

// guardsSync reports whether the power sync must leave the machine alone.
func (n *Node) guardsSync() bool {
	return n.Paused.onBMC() || n.Paused.rebootsForBMC() || n.Intent == nil && n.DriverInternalInfo[BMCTaskKey] != nil
}

// mayBeCut reports whether an abort powers the machine off: it is in a step of the agent or an installer, or on its first way into the ramdisk. At any other
// point it may still run its instance, or write firmware.
func (i *Intent) mayBeCut() bool {
	switch {
	case i == nil || len(i.Steps) == 0 || i.Waits == WaitPerson:
		return false
	case i.Steps[0].Agent, i.Waits.installerRuns():
		return true
	default:
		return i.Waits == WaitAgent && i.firstBoot()
	}
}

// mayPowerOffAfter reports whether the machine of a failed or aborted flow may be powered off.
func (s *step) mayPowerOffAfter(i *Intent) bool { return !i.busyBMC() && s.n.BMCBusy() == "" }

// mayEndAfterStep reports whether an abort may end a flow after its current step. It waits for the work that the BMC has begun, but
// not for a reboot that would only begin it.
func (s *step) mayEndAfterStep(i *Intent) bool {
	return !i.rebootsForBMC() && s.awaitingBMC(i.Steps[1:]) == 0
}

// retriesBoot reports whether a machine that does not come up is switched off and on. A boot that writes firmware takes its time.
func (s *step) retriesBoot(i *Intent) bool {
	return s.env.Policy.BootRetry > 0 && i.Revived < mostRevived && !i.underWay().Kept
}

// mayReviveNow reports whether a lost agent may be booted again in the middle of the current step.
func (i *Intent) mayReviveNow() bool { return !i.onBMC() }

// stepsBeforeRevival returns the steps that must end before a lost agent is booted again, and those after them. The BMC may still be
// writing in the boot that has lost the agent.
func (s *step) stepsBeforeRevival(i *Intent) (first, rest []StepSpec) {
	if !i.rebootsForBMC() {
		return nil, i.Steps
	}
	end := 2 + s.awaitingBMC(i.Steps[2:])
	return i.Steps[1:end], i.Steps[end:]
}
