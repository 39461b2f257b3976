// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmcwork

import "ferrite/node"

// begins reports whether a flow's current phase sends a request that may leave the BMC with work. Even a failed request may.
func (f Facts) begins(i *node.Intent) bool {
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
	t, _ := f.Node.BMCTask() // a release and a restore know no drivers
	return t.Step == st.Name() || f.Env.Facts.Drivers.Of(f.Node, "bios").OutOfBand
}

// awaits reports whether a step only waits for work that the BMC has begun. Without its driver, every follow-up is taken for such a step.
func (f Facts) awaits(st node.StepSpec) bool {
	if !st.Kept || st.Agent {
		return false
	}
	row := f.Row(st)
	return row == nil || row.Awaits
}

// awaiting counts the steps at the head of a list that wait for work which the BMC has begun. A task may vanish before the firmware is
// written, so the machine is safe only after the last of them.
func (f Facts) awaiting(steps []node.StepSpec) int {
	for k, st := range steps {
		if row := f.Row(st); !st.Kept || row == nil || !row.Awaits {
			return k
		}
	}
	return len(steps)
}

// nextWait returns the step that waits for the BMC now, or will after a reboot.
func (f Facts) nextWait(i *node.Intent) (node.StepSpec, bool) {
	for k, st := range i.Steps {
		if k == 0 {
			if _, open := i.CurrentPart(); !open {
				continue
			}
		}
		if f.awaits(st) {
			return st, true
		}
		if _, power := node.BuiltInSteps[st.Step]; st.Agent || !power && !st.Is("", node.StepBoot) {
			break
		}
	}
	return node.StepSpec{}, false
}

// AwaitsFirmware reports whether the current step waits for a firmware task. Such a step has no phase before its wait, so doubt
// cannot keep the flow from following what the BMC already does.
func (f Facts) AwaitsFirmware(i *node.Intent) bool {
	if !i.OnBMC() {
		return false
	}
	row := f.Row(i.Steps[0])
	return row != nil && row.FirmwareTask
}

// MayPowerOffAfter reports whether the machine of a failed or aborted flow may be powered off.
func (f Facts) MayPowerOffAfter(i *node.Intent) bool { return !i.BusyBMC() && f.Node.BMCBusy() == "" }

// MayEndAfterStep reports whether an abort may end a flow after its current step. It waits for the work that the BMC has begun, but
// not for a reboot that would only begin it. A machine that is off for the BMC's work is started first.
func (f Facts) MayEndAfterStep(i *node.Intent) bool {
	offForTask := i.Stopped != "" && f.Node.Guard.HasTask()
	return !i.RebootsForBMC() && !offForTask && f.awaiting(i.Steps[1:]) == 0
}

// StepsBeforeRevival returns the steps that must end before a lost agent is booted again, and those after them. The BMC may still be
// writing in the boot that has lost the agent.
func (f Facts) StepsBeforeRevival(i *node.Intent) (first, rest []node.StepSpec) {
	if !i.RebootsForBMC() {
		return nil, i.Steps
	}
	end := 2 + f.awaiting(i.Steps[2:])
	return i.Steps[1:end], i.Steps[end:]
}

// Stops returns what an update has stopped once its current step has run (ADR 82). That is committed before the command, so a new owner
// who finds the machine off still knows that it ran.
func (f Facts) Stops(i *node.Intent, agentRuns bool) node.Stopped {
	shutsDown := i.RebootsForBMC() && i.Steps[0].ShutsDownForUpdate()
	switch {
	case !shutsDown, i.Stopped != "":
	case agentRuns:
		return node.StoppedAgent
	case f.Node.PowerState != node.PowerOff:
		return node.StoppedSystem
	}
	return i.Stopped
}

// RepeatsSwitch reports whether the failure of the current step is left to the wait that follows it. A BMC that has begun to write
// refuses or ignores power commands, and only its driver can see that.
func (f Facts) RepeatsSwitch(i *node.Intent) bool {
	st := i.Steps[0]
	ofUpdate := i.RebootsForBMC() && (st.ShutsDownForUpdate() || st.StartsForUpdate())
	if !ofUpdate || st.Reboot || st.Args[node.LastTryArg] == true {
		return false
	}
	row := f.Row(i.Steps[1])
	return row != nil && row.FirmwareTask
}

// LeftTenantOff reports whether flow i, which has failed or was aborted in state from, owes a tenant's machine a start. It may be nil.
func (f Facts) LeftTenantOff(from node.State, i *node.Intent) bool {
	stoppedTenant := i != nil && i.Stopped == node.StoppedSystem && node.FlowOfState[from] == node.ServiceFlow
	return stoppedTenant && f.Node.PowerState == node.PowerOff && !i.EndsInInstance() // an abort brings that instance back
}
