// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"time"
)

// A power cut while flash is written can destroy a board (S17). This file says when a BMC has such work, and how a flow treats its own.
// The gate says what the work forbids to others, and firmware_guardstate.go has the record of it.

// hasStep reports whether the operation works on a step, and is not on hold. The operation may be nil.
func (i *Intent) hasStep() bool { return i != nil && len(i.Steps) > 0 && i.Waits != WaitPerson }

// OnBMC reports whether the current step is work of the BMC that must not be interrupted.
func (i *Intent) OnBMC() bool { return i.hasStep() && i.Steps[0].Kept && !i.Steps[0].Agent }

// flashes reports whether the current step has the BMC write firmware. Even a failed request may have started that.
func (i *Intent) flashes() bool {
	return i.hasStep() && i.Steps[0].Interface == "firmware" && !i.Steps[0].Agent
}

// RebootsForBMC reports whether the machine is rebooted in the middle of a BMC's work. Staged firmware and settings are written in that boot.
func (i *Intent) RebootsForBMC() bool {
	if !i.hasStep() || len(i.Steps) < 2 || !i.Steps[1].Kept {
		return false
	}
	st := i.Steps[0]
	bootsAgent := st.Is("", StepBoot) && st.Args[ForBMCArg] == true
	switches := st.Is(RebootStep.Interface, RebootStep.Step) || st.ShutsDownForUpdate() || st.StartsForUpdate()
	return bootsAgent || switches && !i.Steps[1].Agent
}

// AwaitedSwitch returns the power state that such a reboot is waiting for; "" = none.
func (i *Intent) AwaitedSwitch() PowerState {
	if !i.RebootsForBMC() {
		return ""
	}
	return i.Switches()
}

// BusyBMC reports whether the current step keeps the machine from being switched by anybody else.
func (i *Intent) BusyBMC() bool { return i.OnBMC() || i.flashes() || i.RebootsForBMC() }

// UnderWay returns the step whose work an operation waits for.
func (i *Intent) UnderWay() StepSpec {
	if i.RebootsForBMC() {
		return i.Steps[1]
	}
	return i.Steps[0]
}

// BMCBusy says which work of the BMC forbids cutting the machine's power, and what to do; "" = none.
func (n *Node) BMCBusy() string {
	t, known := n.BMCTask()
	if i := cmp.Or(n.Paused, n.Intent); i.BusyBMC() || known && n.RunningFlow() != nil {
		work := "runs step " + i.UnderWay().Name()
		if i.AwaitedSwitch() != "" {
			work = "switches the machine for its work"
		}
		return fmt.Sprintf("The BMC of node %s %s, which must not be interrupted. Try again when it has ended; an abort skips the steps after it.", n.UUID, work)
	}
	if known {
		return t.Warning(n) + n.StartAdvice()
	}
	if name := n.UnfinishedStep(); name != "" {
		return fmt.Sprintf("The BMC of node %s may still run step %s, which must not be interrupted. Check on the BMC that its task has ended, then unset maintenance.", n.UUID, name)
	}
	return ""
}

// MissedStart reports whether the last power request was to leave the machine on, and has not.
func (n *Node) MissedStart() bool {
	return n.Overdue != nil && n.Overdue.State == PowerOn && n.PowerState != PowerOn
}

// StartAdvice says what to do about that on a guarded node, after a space; "" = no start was missed.
func (n *Node) StartAdvice() string {
	if !n.MissedStart() {
		return ""
	}
	return fmt.Sprintf(` The machine has not started, perhaps because the BMC is writing. If it is still off after the BMC's task has ended, run "ferrite node power on %s".`, n.UUID)
}

// UnfinishedStep names the step of a task that has outlived its flow. A record of 0.2.0 has nothing else.
func (n *Node) UnfinishedStep() string {
	if !n.Maintenance {
		return ""
	}
	return n.Guard.RaisedFor
}

// Warning says why a node is guarded after its flow, and how that ends.
func (t BMCTask) Warning(n *Node) string {
	release := fmt.Sprintf(`If you have checked on the BMC that nothing is written, run "ferrite node release %s --guard --allow power-cut"`, n.UUID)
	switch {
	case t.Staged && t.AsksRestart:
		return fmt.Sprintf(`The BMC of node %s keeps %s until it restarts. Run "ferrite node bmc-reset warm %s", or cancel it on the BMC: the guard ends with it. %s.`, n.UUID, t, n.UUID, release)
	case t.Staged && n.PowerState == PowerOff:
		return fmt.Sprintf(`The BMC of node %s keeps %s for the next boot. Run "ferrite node power on %[1]s" to have it done, or cancel it on the BMC: `+
			"the guard ends with it. %[3]s.", n.UUID, t, release)
	case t.Staged:
		return fmt.Sprintf("The BMC of node %s keeps %s for the next boot. Reboot the machine to have it done, or cancel it on the BMC: the guard ends with it. %s.", n.UUID, t, release)
	case t.Untraced():
		return fmt.Sprintf("The BMC of node %s may still do %s, which must not be interrupted, and has named no task for it. %s. Unsetting maintenance does the same on hold, or %.0f minutes after the flow has ended.",
			n.UUID, t, release, UntracedTime.Minutes())
	default:
		return fmt.Sprintf("The BMC of node %s may still do %s, which must not be interrupted. The guard ends when the BMC shows the end of that work. %s.", n.UUID, t, release)
	}
}

// Untraced reports whether the BMC has neither named nor shown the task. The request may never have arrived, so no proof may ever come.
func (t BMCTask) Untraced() bool { return t.Path == "" && !t.Seen && len(t.Earlier) == 0 }

// UntracedTime is how long after its flow an untraced task outlasts a request to unset maintenance. Metal3 sends one after every failure,
// and nobody has looked at the BMC then.
const UntracedTime = 15 * time.Minute

// guardsSync reports whether the power sync must leave the machine alone.
func (n *Node) guardsSync() bool {
	idleWithTask := n.Intent == nil && n.Guard.HasTask()
	return n.Paused.OnBMC() || n.Paused.RebootsForBMC() || idleWithTask
}

// MayBeCut reports whether an abort powers the machine off: it is in a step of the agent or an installer, or on its first way into the ramdisk. At any other
// point it may still run its instance, or write firmware.
func (i *Intent) MayBeCut() bool {
	switch {
	case !i.hasStep():
		return false
	case i.Steps[0].Agent, i.Waits.installerRuns():
		return true
	default:
		return i.Waits == WaitAgent && i.FirstBoot()
	}
}

// KeptBMCTask returns the node's task if no flow follows it any more. The node's owner then watches it, and sends TaskSeen.
func (n *Node) KeptBMCTask() (BMCTask, bool) {
	if !n.Guard.HasTask() || n.RunningFlow() != nil {
		return BMCTask{}, false
	}
	return n.BMCTask()
}

// Guarded describes the work for which an idle node is guarded, which a release by force would give up; "" = there is none.
func (n *Node) Guarded() string {
	if t, kept := n.KeptBMCTask(); kept {
		return t.String()
	}
	if name := n.UnfinishedStep(); name != "" {
		return BMCTask{Step: name}.String()
	}
	return ""
}

// TaskSeen is a look at a task that has outlived its flow.
type TaskSeen struct {
	Was, Is BMCTask // the record that the look began with, and what it has made of it
	Over    bool    // it is proven that nothing is written, now or in a later boot
}

// MsgName names the message.
func (TaskSeen) MsgName() string { return "TaskSeen" }
