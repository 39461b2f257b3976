// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"slices"

	"ferrite/bmc/redfish/internal/raid"
	"ferrite/bmc/redfish/resource"
	"ferrite/internal/host/wallclock"
	"ferrite/node"
)

// RAID controllers need a running machine. Without an agent to boot, that would run what its last tenant has left on the disk.

var powerOffStep = node.StepSpec{Interface: "power", Step: "power_off"}

// borrowsPower reports whether a machine that has no instance is off, so that it will run for the RAID step alone.
func (m *machine) borrowsPower() bool {
	state, _ := m.powerState()
	return state == node.PowerOff && !m.node.DisablePowerOff && m.withoutInstance()
}

// withoutInstance reports whether the machine is being cleaned, or its deployment has yet to begin.
func (m *machine) withoutInstance() bool {
	deploys := func(st node.StepSpec) bool { return st.Interface == "deploy" && st.Step == "deploy" }
	return m.node.Intent != nil && (m.node.ProvisionState == node.Cleaning || slices.ContainsFunc(m.node.Intent.Steps, deploys))
}

// thenOffAgain returns follow-ups that leave such a machine off.
func (m *machine) thenOffAgain(steps ...node.StepSpec) *node.Learned {
	if m.borrowsPower() {
		steps = append(steps, powerOffStep)
	}
	return then(steps...)
}

// endsOff reports whether a machine that has no instance is switched off after the follow-ups of the current step.
func (m *machine) endsOff() bool {
	if m.node.DisablePowerOff || !m.withoutInstance() {
		return false
	}
	steps := m.node.Intent.Steps
	next := slices.IndexFunc(steps, func(st node.StepSpec) bool { return !st.Kept && st.Step != node.RebootStep.Step })
	return next >= 0 && steps[next].Step == powerOffStep.Step && !steps[next].OnChildren
}

// bootIntoSetup makes the next boot stop in the BIOS setup, where the BMC allows it. Dell's Lifecycle Controller runs no jobs there.
func (m *machine) bootIntoSetup() {
	if m.node.Interfaces["raid"] == idrac || slices.Contains(m.vendorWords(), "dell") {
		return
	}
	o, err := m.override()
	if err == nil {
		_, err = o.setDevice("bios", once)
	}
	if err != nil {
		m.cfg.Logger.Warn("a machine cannot be sent into its BIOS setup for a RAID step, and may boot its disk", "node", m.node.UUID, "error", err)
	}
}

// justStarted reports whether Ferrite has switched the machine so recently that its firmware may still be looking for devices.
func (m *machine) justStarted() bool {
	return wallclock.Since(m.node.SwitchedAt()) < storageTime && !m.booted()
}

// booted reports whether the firmware has found all devices: the BMC says so, or an agent runs.
func (m *machine) booted() bool {
	return raid.Booted(m.system) || resource.Text(m.node.DriverInternalInfo["agent_url"]) != ""
}
