// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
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
	if _, ours := BuiltInSteps[st.Step]; ours || st.OnChildren {
		return st.Step == "wait" && !st.OnChildren && WaitOf(st.Args) <= 0 // it waits for a heartbeat
	}
	driver := d.Of(n, st.Interface)
	row := driver.Row(st)
	if row == nil || !driver.OutOfBand {
		return true
	}
	forCleaning := row.Ramdisk == RamdiskInCleaning && cleans
	return row.Ramdisk == RamdiskAlways || forCleaning
}

// SkipsRamdisk reports whether the running cleaning or service boots no agent: withAgent has not added its last step.
func (n *Node) SkipsRamdisk() bool {
	i, f := cmp.Or(n.Paused, n.Intent), FlowOfState[n.ProvisionState]
	return i != nil && (f == CleaningFlow || f == ServiceFlow) && !slices.ContainsFunc(i.Steps, func(st StepSpec) bool { return st.Interface == "" || st.Agent })
}
