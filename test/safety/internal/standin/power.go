// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"fmt"
	"time"

	"ferrite/node"
	"ferrite/test/safety/internal/model"
	"ferrite/test/safety/internal/timeline"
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
	case j.turnedAway():
		j.sendAgain()
		return
	case j.sendPower():
		j.awaitPower()
		return
	}
	j.endPower()
}

// retryPauses are those of a driver between the tries of one command.
var retryPauses = []time.Duration{2 * time.Second, 4 * time.Second, 8 * time.Second, 15 * time.Second, 15 * time.Second, 15 * time.Second}

// turnedAway reports whether a busy BMC has refused or lost the command.
func (j *job) turnedAway() bool {
	m, err := j.site.reach(j.of, j.record)
	if j.Act == "" || err != nil || m.Dead() || m.Faults.Busy == 0 {
		return false
	}
	m.Faults.Busy--
	j.busyAs = m.Faults.WhileBusy
	return true
}

// sendAgain is a driver's own retry. It does not ask the gate again, so only the end of the operation stops it.
func (j *job) sendAgain() {
	if j.Class == node.Once || j.retries == len(retryPauses) {
		j.through(j.busyAs, func() {})
		j.endPower()
		return
	}
	j.retries++
	j.site.Reached["retry"]++
	j.after(retryPauses[j.retries-1], func() {
		if j.permitted() {
			j.drivePower()
		}
	})
}

// startDelay is how long a start waits for a power-off that may still land (S27).
func (j *job) startDelay() time.Duration {
	j.outlasts = j.site.world.Now() + j.Outlast
	if j.Act.Final() == node.PowerOn {
		return j.Outlast
	}
	return 0
}

// lateStartPause is the time between the reads of a machine that a late power-on may start.
const lateStartPause = 2 * time.Second

// endPower reports what may still land. A power-off first outlasts the copies of a power-on (S27).
func (j *job) endPower() {
	missed := j.done.State != j.Want && (j.done.Taken || j.done.Unknown)
	if missed || j.Again && !j.done.Already {
		j.done.Lingers = j.Late
		j.done.Pressed = j.Act == node.SoftPowerOff && j.done.Taken && !j.Again
	}
	if j.Want != node.PowerOff || j.done.State != node.PowerOff || j.site.world.Now() >= j.outlasts {
		j.report()
		return
	}
	j.after(lateStartPause, func() {
		if state, _ := j.read(); state != node.PowerOn {
			j.endPower()
			return
		}
		j.done.State, j.done.Already = node.PowerUnknown, false
		if j.record.Intent.Forces {
			j.Act = node.PowerOff
		}
		j.command()
	})
}

// repeats reports whether the command is sent again if the machine ignores it, as over IPMI.
func (j *job) repeats() bool {
	i := j.record.Intent
	return j.Act == node.PowerOn || i.IsPowerAction() && i.Target == node.PowerOff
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
	command := func(m *model.Machine) {
		if j.Act.Final() == node.PowerOn {
			j.site.world.Log(m, timeline.StartSent{})
		}
		switches := j.Act == node.PowerOn || j.Act == node.PowerOff
		if j.held = switches && m.Hold(string(j.Act), j.Act.Acts(), powerCommands[j.Act]); !j.held {
			powerCommands[j.Act](m)
		}
	}
	j.declared(func() { accepted = j.onBMC(command) })
	return accepted
}

func (j *job) awaitPower() {
	wait := j.Pause
	if j.Act == node.SoftPowerOff {
		wait = shutdownWait
	}
	if j.Act == node.SoftPowerOff && j.record.Intent.Forces && !j.site.addressed(j.of, j.record).ShutsDown {
		wait = j.Timeout
	}
	j.after(wait, func() {
		if j.Want != node.PowerUnknown {
			j.done.State, _ = j.read()
		}
		if j.done.State != j.Want && j.held && j.repeats() {
			j.done.Lingers, j.held = j.Late, false
			j.command()
			return
		}
		if j.done.State != j.Want {
			j.done.Err, j.done.Taken = "the machine has not reached the state", true
		}
		j.endPower()
	})
}
