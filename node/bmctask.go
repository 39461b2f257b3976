// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
)

// unfinishedTask is the key of driver_internal_info that names a step whose BMC task was not seen to end. It lasts as long as maintenance.
const unfinishedTask = "unfinished_bmc_task"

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

// awaitingBMC counts the steps at the head of a list that wait for work which the BMC has begun. A task may vanish before the firmware is
// written, so the machine is safe only after the last of them.
func (s *step) awaitingBMC(steps []StepSpec) int {
	for k, st := range steps {
		if row := s.env.Facts.Drivers.step(s.n, st); !st.Kept || row == nil || !row.Awaits {
			return k
		}
	}
	return len(steps)
}

// underWay returns the step whose work an operation waits for.
func (i *Intent) underWay() StepSpec {
	if i.rebootsForBMC() {
		return i.Steps[1]
	}
	return i.Steps[0]
}

// BMCBusy says which BMC task forbids switching the machine, and what to do; "" = none. A power cut during a flash can destroy a board.
func (n *Node) BMCBusy() string {
	if i := cmp.Or(n.Paused, n.Intent); i.onBMC() || i.flashes() || i.rebootsForBMC() {
		return fmt.Sprintf("The BMC of node %s runs step %s.%s, which must not be interrupted. Try again when it has ended; an abort skips the steps after it.", n.UUID, i.underWay().Interface, i.underWay().Step)
	}
	if name := str(n.DriverInternalInfo[unfinishedTask]); name != "" && n.Maintenance {
		return fmt.Sprintf("The BMC of node %s may still run step %s, which must not be interrupted. Check on the BMC that its task has ended, then unset maintenance.", n.UUID, name)
	}
	return ""
}

// guardBMCTask refuses requests that can switch the machine or reset its BMC while the BMC is busy.
func (s *step) guardBMCTask(m Msg) error {
	n, interrupts := s.n, false
	switch m := m.(type) {
	case SetPower:
		interrupts = n.ProvisionState != CleanWait // that state has Ironic's own refusal
	case SetProvision:
		event := m.fsmEvent()
		_, legal := Next(n.ProvisionState, event)
		interrupts = legal && event != "manage" && (event != "abort" || n.Paused == nil || n.ProvisionState == ServiceHold) // that abort reboots
	case RunChildStep, CallVendor, InjectNMI, SetBootMode, SetSecureBoot:
		interrupts = true
	}
	if !interrupts || n.Intent != nil { // the lock refuses them
		return nil
	}
	if why := n.BMCBusy(); why != "" {
		return refuse(m.MsgName(), n, Conflict, "%s", why)
	}
	return nil
}

// abandonBMCTask keeps the guard up when a flow fails before its task has ended. Cause Internal is the BMC's report of a failed task.
func (s *step) abandonBMCTask(i *Intent, cause Kind, fault string) {
	released := s.old.Intent != nil && s.old.Intent.Released != nil
	unrecorded := i.startsBMCTask() && (released || !s.mine(i.Owner))
	silent := i.rebootsForBMC() && (i.Waits == WaitAgent || i.switches() == PowerOn) // the machine may still be writing
	if !unrecorded && !silent && (!i.onBMC() || cause == Internal || i.Task == "" && !released) {
		return
	}
	s.markBMCTask(i, fault)
}

// startsBMCTask reports whether the current phase may have started a task whose address is not in the record yet.
func (i *Intent) startsBMCTask() bool {
	return i != nil && i.Class == Once && (i.rebootsForBMC() || (i.onBMC() || i.flashes()) && !i.Steps[0].OnChildren && i.switches() == "")
}

// markBMCTask forbids switching the machine until an operator unsets maintenance.
func (s *step) markBMCTask(i *Intent, fault string) {
	n := s.n
	n.DriverInternalInfo = With(n.DriverInternalInfo, unfinishedTask, i.underWay().Interface+"."+i.underWay().Step)
	n.Maintenance, n.Fault = true, fault // never a power failure, whose recovery would end the maintenance
	n.MaintenanceReason = cmp.Or(n.MaintenanceReason, n.LastError)
}
