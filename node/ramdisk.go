// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"slices"
)

// RamdiskNeed says in which flows a step of a BMC needs the machine in the agent's ramdisk.
type RamdiskNeed int

// When a step needs the ramdisk.
const (
	RamdiskAlways     RamdiskNeed = iota // the instance must not run during the step
	RamdiskInCleaning                    // some system must run; in a service that is the instance
	RamdiskNever
)

// BootsRamdisk reports whether a manual cleaning or a service needs the agent's ramdisk. For other requests only disable_ramdisk counts.
func (d Drivers) BootsRamdisk(n *Node, m SetProvision) bool {
	steps := slices.Concat(m.CleanSteps, m.ServiceSteps)
	if m.DisableRamdisk || len(steps) == 0 {
		return !m.DisableRamdisk
	}
	return onlyHolds(steps) || slices.ContainsFunc(steps, func(st StepSpec) bool { return d.needsRamdisk(n, st, len(m.CleanSteps) > 0) })
}

// onlyHolds reports whether a list does nothing but wait for an operator. Its one purpose is to let the operator into the ramdisk.
func onlyHolds(steps []StepSpec) bool {
	return slices.ContainsFunc(steps, func(st StepSpec) bool { return st.Step == "hold" }) &&
		!slices.ContainsFunc(steps, func(st StepSpec) bool { return st.Step != "hold" && st.Step != "wait" })
}

func (d Drivers) needsRamdisk(n *Node, st StepSpec, cleans bool) bool {
	if _, ours := builtIn[st.Step]; ours || st.OnChildren {
		return st.Step == "wait" && !st.OnChildren && seconds(st.Args) <= 0 // it waits for a heartbeat
	}
	driver := d.Of(n, st.Interface)
	row := driver.row(st)
	return row == nil || !driver.OutOfBand || row.Ramdisk == RamdiskAlways || row.Ramdisk == RamdiskInCleaning && cleans
}

// withoutAgent prepares a flow that boots no agent. The record may still name the agent of an earlier flow, or of another conductor
// before an import, and a reboot for the BMC would then go into the ramdisk.
func (s *step) withoutAgent() {
	s.n.DriverInternalInfo = wipeAgent(s.n.DriverInternalInfo)
}

// offAgain ends a cleaning that needs no ramdisk with the machine off, if the BMC's work may boot it: it is off now, or its BIOS is
// changed. Otherwise the system on its disk, which may be the last tenant's, would be left running.
func (s *step) offAgain(steps []StepSpec) []StepSpec {
	switches := func(st StepSpec) bool { return !st.OnChildren && st.switchesPower() }
	mayBoot := func(st StepSpec) bool {
		if _, ours := builtIn[st.Step]; ours || st.OnChildren {
			return false
		}
		return s.n.PowerState == PowerOff || st.is("bios", "apply_configuration") || st.is("bios", "factory_reset")
	}
	last := len(steps) - 1 // of those that boot or switch the machine
	for last >= 0 && !switches(steps[last]) && !mayBoot(steps[last]) {
		last--
	}
	if s.n.DisablePowerOff || !s.agentWorks() || last < 0 || switches(steps[last]) {
		return steps
	}
	return append(slices.Clone(steps), StepSpec{Interface: "power", Step: "power_off"})
}

// LogOccasion is a reason to keep the logs of a ramdisk.
type LogOccasion struct {
	Flow   string // inspect, clean, deploy, rescue or service
	Failed bool
	Key    string // equal for occasions that would fetch the same logs; it may hold a secret
}

// LogOccasion describes the logs of the agent that works for the node now; ok is false if none does.
func (n *Node) LogOccasion(failed bool) (o LogOccasion, ok bool) {
	if n.Discovered() {
		return LogOccasion{Flow: inspection.steps, Failed: failed, Key: "discovery"}, true
	}
	i, f := cmp.Or(n.Intent, n.Paused), n.ProvisionState.flow()
	if i == nil || !i.Agent || f.title == "" {
		return o, false
	}
	o = LogOccasion{Flow: f.steps, Failed: failed, Key: i.ID}
	switch {
	case f.inventory: // an inspection has one boot
	case failed:
		o.Key += fmt.Sprintf(" failed %d %d %d", len(i.Steps), i.Tries, i.Revived)
	default:
		o.Key += " " + str(n.DriverInternalInfo[agentToken])
	}
	return o, true
}

// LogsDue reports whether the agent of old should be asked for its logs before the effects of a commit run: its flow has failed or
// ended, or its ramdisk is about to end. requested says that a provision request has caused the commit.
func LogsDue(old, next *Node, effects []Effect, requested bool) (LogOccasion, bool) {
	i, url := cmp.Or(old.Intent, old.Paused), str(old.DriverInternalInfo[agentURL])
	if url == "" || i == nil || old.Discovered() || i.beforeItsAgent() {
		return LogOccasion{}, false
	}
	ended := flowOf[next.ProvisionState] != flowOf[old.ProvisionState] || cmp.Or(next.Intent, next.Paused) == nil
	switch failed := fsm[next.ProvisionState].Failure || ended && requested; {
	case failed && requested && i.Waits == WaitTask && i.mayBeCut(): // a busy agent gives no logs, and the abort must stop its step at once
	case failed:
		return old.LogOccasion(true)
	case old.ProvisionState.flow().inventory, next.PowerState == PowerOff: // an inventory brings its logs along
	case ended, str(next.DriverInternalInfo[agentURL]) != url, slices.ContainsFunc(effects, endsRamdisk):
		return old.LogOccasion(false)
	}
	return LogOccasion{}, false
}

// beforeItsAgent reports whether the operation boots an agent and has not got to waiting for it. A recorded agent is an earlier or lost one.
func (i *Intent) beforeItsAgent() bool {
	p, _ := i.part()
	return len(i.Steps) > 0 && i.Steps[0].bootsAgent() && p.waits == "" && !p.checks
}

// endsRamdisk reports whether an agent cannot be asked after an effect. A wait for the agent's own shutdown comes too late for that.
func endsRamdisk(e Effect) bool {
	return e.Kind == DrivePower && e.Act != PowerOn && e.Grace == 0 ||
		e.Kind == RunStep && (e.Step.is("deploy", "tear_down_agent") || e.Step.is("rescue", "rescue"))
}
