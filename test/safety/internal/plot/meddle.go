// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plot

import (
	"time"

	"ferrite/node"
	"ferrite/test/safety/internal/model"
)

// Some protections hold only for seconds, or only after a failure. The moves of this file lead there, and then ask for trouble.

// enterFlow begins some flow, and returns in its middle.
func (u *user) enterFlow() {
	pick(u.dice, u.goOn, u.goOn, u.install, u.runSteps, u.updateFirmware)()
	u.play.wait(u.dice.IntN(pick(u.dice, 8, 20)), 0)
}

// meddle makes a request to any node of the rack.
func (u *user) meddle() {
	other := pick(u.dice, u.play.users...)
	other.dice = u.dice
	pick(u.dice, other.power, other.power, other.power, other.restartBMC, other.updateFirmware, other.anyVerb, other.goOn, other.enrollAgain)()
	u.play.wait(pick(u.dice, 1, 3), 0)
}

// await waits for a condition, unless the node's work ends first. It reports whether the condition holds.
func (u *user) await(holds func() bool) bool {
	limit := u.play.world.Now() + longestWork
	u.play.until(func() bool { return holds() || !u.works() || u.play.world.Now() > limit })
	return holds()
}

func (u *user) meddleWithFlow() {
	u.enterFlow()
	if oneIn(u.dice, 2) {
		u.meddle()
		return
	}
	// The other node of a machine may come into use while this flow waits for a person, or cleans up.
	pick(u.dice, u.beginMaintenance, u.loseAgent, u.killBMC)()
	pick(u.dice, u.enrollOther, u.meddle)()
	pick(u.dice, u.endMaintenance, func() { u.provision("abort") })()
}

// startInFlow reboots a machine whose flow waits, which may be in our network.
func (u *user) startInFlow() {
	pick(u.dice, u.runSteps, u.goOn)()
	if u.await(func() bool { return u.Paused != nil && u.Intent == nil }) {
		u.play.wait(pick(u.dice, 0, 8, atRest), 0)
		u.switchTo(node.Rebooting)
		u.play.wait(0, 20*time.Second)
	}
}

func (u *user) enrollOther() {
	other := u.play.users[len(u.play.users)-1-u.place]
	other.dice = u.dice
	other.enrollAgain()
}

func (u *user) meddleWithUpdate() {
	u.updateFirmware()
	if !u.await(func() bool { return len(u.Machine.Tasks) > 0 }) {
		return
	}
	if !oneIn(u.dice, 3) { // the task outlives its flow, and its watcher may or may not have looked at it
		u.Machine.Faults.BMC = model.Lost
		u.fault("BMC", "loses the next command")
		u.await(func() bool { return u.Guarded() != "" })
		u.play.wait(0, pick(u.dice, 0, 16*time.Second))
	}
	for range 3 {
		u.meddle()
	}
}

func (u *user) meddleWithInstaller() {
	u.install()
	if u.await(func() bool { return u.Machine.Finishing }) {
		u.play.wait(0, 3*time.Second)
		u.meddle()
	}
}
