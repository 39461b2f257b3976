// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"fmt"
	"time"

	"ferrite/node"
	"ferrite/test/safety/internal/model"
)

// shutdownWait is how long a soft power-off is waited for.
const shutdownWait = 10 * time.Second

func powerOf(m *model.Machine) (_ node.PowerState, failure string) {
	switch {
	case m.Dead():
		return node.PowerUnknown, "no answer"
	case m.On:
		return node.PowerOn, ""
	default:
		return node.PowerOff, ""
	}
}

// read asks the BMC for the power state.
func (j *job) read() (_ node.PowerState, failure string) {
	m, err := j.site.reach(j.of, j.record)
	if err != nil {
		return node.PowerUnknown, err.Error()
	}
	return powerOf(m)
}

// drivePower reads, acts, and waits for the state.
func (j *job) drivePower() {
	if j.of.WrongMachine() && j.cuts() { // the second half of a reboot is left to the driver
		j.site.Fail(j.of, fmt.Errorf("I3: the gate lets phase %q of a stopped node pass", j.Phase))
	}
	state, failure := j.read()
	switch {
	case j.Read && failure != "" && !j.Again:
		j.done.ReadErr = failure
	case j.Read && state == j.Want:
		j.done.State, j.done.Already = state, j.Grace == 0
	case j.mayCutStagedWork():
		j.done.Err = "the power was not cut, because the BMC may be writing"
	case j.sendPower():
		j.awaitPower()
		return
	}
	j.report()
}

func (j *job) cuts() bool { return j.Act != node.PowerOn && j.Act != "" }

// mayCutStagedWork is the driver's last look before a cut. The rules allow one for a staged image, whose write may have begun since.
func (j *job) mayCutStagedWork() bool {
	t, _ := j.record.BMCTask()
	return j.cuts() && t.Staged && j.site.addressed(j.of, j.record).Has(model.Writing)
}

var powerCommands = map[node.PowerState]func(*model.Machine){
	node.PowerOn: (*model.Machine).SwitchOn, node.PowerOff: (*model.Machine).SwitchOff, node.SoftPowerOff: (*model.Machine).AskToShutDown,
	node.Rebooting: (*model.Machine).Reset, node.SoftRebooting: (*model.Machine).Reset,
}

// sendPower reports whether the BMC has accepted the command.
func (j *job) sendPower() (accepted bool) {
	if j.Act == "" {
		return true
	}
	j.declared(func() { accepted = j.onBMC(powerCommands[j.Act]) })
	return accepted
}

func (j *job) awaitPower() {
	wait := j.Pause
	if j.Act == node.SoftPowerOff {
		wait = shutdownWait
	}
	j.after(wait, func() {
		if j.Want != node.PowerUnknown {
			j.done.State, _ = j.read()
		}
		if j.done.State != j.Want {
			j.done.Err, j.done.Taken = "the machine has not reached the state", true
		}
		j.report()
	})
}
