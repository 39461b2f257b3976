// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

// These tests have a BMC that carries out one power command late, and the others at once (S27).

const heldFor = 90 * time.Second

// onBothProtocols runs a test on an active node whose machine runs.
func onBothProtocols(t *testing.T, test func(r *guardRig, name string, machine *sim.BMC)) {
	for _, protocol := range []string{"ipmi", "redfish"} {
		t.Run(protocol, func(t *testing.T) {
			onGateRig(t, 1, withForcedPower, func(r *guardRig) { test(r, r.tenantBy(protocol), r.bmcs.BMC(0)) })
		})
	}
}

func (r *guardRig) tenantBy(protocol string) string {
	if protocol == "ipmi" {
		return r.adopted(0)
	}
	r.runsTenant(0)
	name := r.redfishNode(r.redfish, 0, `,"deploy_interface":"direct"`)
	r.set(name, "/instance_info", r.instance())
	r.move(name, "adopt", "", "active")
	return name
}

// awaitPower requests a power state, and returns the record when the operation has ended.
func (r *guardRig) awaitPower(name string, target node.PowerState) *node.Node {
	r.askPower(name, target, 0)
	return r.awaitEnd(name)
}

func (r *guardRig) awaitEnd(name string) *node.Node {
	r.within(10*time.Minute, "the operation ends", func() bool { return r.record(name).Intent == nil })
	return r.record(name)
}

// staysAs wants a machine to be on or off, and to be left alone.
func staysAs(t *testing.T, machine *sim.BMC, on bool) {
	t.Helper()
	before := machine.Condition()
	require.Equal(t, on, machine.Power())
	time.Sleep(5 * time.Minute)
	assert.Equal(t, before.Boots, machine.Condition().Boots, "it has started")
	assert.Equal(t, before.Cut, machine.Condition().Cut, "it was cut")
}

// loseFirstReset makes the BMC of machine 0 keep the answer to its next power command.
func (r *guardRig) loseFirstReset() {
	mishap := simredfish.NeverAnswers
	r.redfish.BMC(0).SetMishaps(func(_, path string) (next simredfish.Mishap) {
		if strings.HasSuffix(path, "ComputerSystem.Reset") {
			next, mishap = mishap, ""
		}
		return next
	})
}

func TestARebootFailsWithoutItsPowerOnIfThePowerOffIsLate(t *testing.T) {
	onBothProtocols(t, func(r *guardRig, name string, machine *sim.BMC) {
		boots := machine.Condition().Boots
		machine.HoldNext("power off", heldFor)
		assert.Contains(r.t, r.awaitPower(name, node.Rebooting).LastError, `it is still "power on"`)
		assert.Equal(r.t, boots, machine.Condition().Boots)

		time.Sleep(3 * time.Minute)
		assert.Equal(r.t, boots+1, machine.Condition().Boots, "the power sync starts it")
		staysAs(r.t, machine, true)
	})
}

func TestAMachineThatALateRebootLeavesOffIsListed(t *testing.T) { // P11
	onGateRig(t, 1, withObservedPower, func(r *guardRig) {
		name := r.runningRedfish(0)
		r.bmcs.BMC(0).HoldNext("power off", 4*time.Minute)
		assert.True(r.t, r.askPower(name, node.Rebooting, 6*time.Minute).StayedOff())
	})
}

func TestARebootSendsASlowPowerOffOnce(t *testing.T) {
	onBothProtocols(t, func(r *guardRig, name string, machine *sim.BMC) {
		machine.HoldNext("power off", 40*time.Second)
		r.askPower(name, node.Rebooting, 10*time.Second)
		machine.HoldNext("power off", 40*time.Second)
		assert.Empty(r.t, r.awaitEnd(name).LastError)
		staysAs(r.t, machine, true)
	})
}

func TestARedfishCommandWithoutAnAnswerIsNotRepeated(t *testing.T) {
	impatient := func(c *Config) { c.Redfish.ReadTimeout = 5 * time.Second }
	onGateRig(t, 1, impatient, func(r *guardRig) {
		name := r.runningRedfish(0)
		r.bmcs.BMC(0).HoldNext("power off", heldFor)
		r.loseFirstReset()
		assert.Empty(r.t, r.awaitPower(name, node.Rebooting).LastError)
		assert.Equal(r.t, "ForceOff On", r.resetsSent(0))
		staysAs(r.t, r.bmcs.BMC(0), true)
	})
}

func TestAPowerOnWaitsForTheCopyOfAPowerOff(t *testing.T) {
	onBothProtocols(t, func(r *guardRig, name string, machine *sim.BMC) {
		machine.HoldNext("power off", heldFor)
		require.Equal(r.t, node.PowerOff, r.askPower(name, node.PowerOff, 45*time.Second).PowerState, "it is repeated")
		r.askPower(name, node.PowerOn, 5*time.Second)
		r.want(200, "GET", "x/nodes/"+name+"/obstacles", "", `"late_power_off"`, `"until"`)
		r.restart()
		assert.Empty(r.t, r.awaitEnd(name).LastError)
		staysAs(r.t, machine, true)
	})
}

func TestAPowerOffEndsTheWaitOfAPowerOn(t *testing.T) {
	onBothProtocols(t, func(r *guardRig, name string, machine *sim.BMC) {
		machine.HoldNext("power off", heldFor)
		r.askPower(name, node.PowerOff, 45*time.Second)
		r.askPower(name, node.PowerOn, 5*time.Second)
		assert.Nil(r.t, r.askPower(name, node.PowerOff, 5*time.Second).Intent)
		assert.Contains(r.t, r.want(200, "GET", "nodes/"+name+"/history", ""), "the machine was not started")
		staysAs(r.t, machine, false)
	})
}

func TestALatePowerOnLeavesNoMachineRunningInMaintenance(t *testing.T) {
	for what, restarts := range map[string]bool{"one conductor": false, "a restart": true} {
		t.Run(what, func(t *testing.T) {
			onBothProtocols(t, func(r *guardRig, name string, machine *sim.BMC) {
				r.awaitPower(name, node.PowerOff)
				r.want(202, "PUT", "nodes/"+name+"/maintenance", `{"reason":"repair"}`)
				machine.HoldNext("power on", heldFor)
				r.awaitPower(name, node.PowerOn) // IPMI repeats it, and Redfish fails

				r.askPower(name, node.PowerOff, 3*time.Second)
				assert.False(r.t, machine.Power(), "a power-off never waits")
				if restarts {
					r.restart()
				}
				n := r.awaitEnd(name)
				assert.Empty(r.t, n.LastError)
				assert.Equal(r.t, node.PowerOff, n.PowerState)
				staysAs(r.t, machine, false)
			})
		})
	}
}

func TestAPowerOnEndsTheWatchOfAPowerOff(t *testing.T) {
	onBothProtocols(t, func(r *guardRig, name string, machine *sim.BMC) {
		r.awaitPower(name, node.PowerOff)
		machine.HoldNext("power on", heldFor)
		r.awaitPower(name, node.PowerOn)
		require.NotNil(r.t, r.askPower(name, node.PowerOff, 3*time.Second).Intent)
		assert.Equal(r.t, node.PowerOn, r.askPower(name, node.PowerOn, 5*time.Second).PowerState)
		staysAs(r.t, machine, true)
	})
}

func TestALatePowerOffStrandsNoRebuild(t *testing.T) {
	onGateRig(t, 1, withForcedPower, func(r *guardRig) {
		name := r.tenantBy("redfish")
		r.bmcs.BMC(0).HoldNext("power off", heldFor)
		r.loseFirstReset()
		r.ask(202, name, "rebuild", "")
		r.within(10*time.Minute, "it is rebuilt", func() bool { return r.record(name).ProvisionState == node.Active })
		r.runs(0, agents.System)
		staysAs(r.t, r.bmcs.BMC(0), true)
	})
}

func TestARebuildOutlastsThePowerOffOfAFailedOne(t *testing.T) {
	onBothProtocols(t, func(r *guardRig, name string, machine *sim.BMC) {
		machine.HoldNext("power off", heldFor)
		r.ask(202, name, "rebuild", "")
		require.Equal(r.t, node.DeployFailed, r.awaitEnd(name).ProvisionState)

		r.ask(202, name, "rebuild", "")
		r.within(10*time.Minute, "it is rebuilt", func() bool { return r.record(name).ProvisionState == node.Active })
		staysAs(r.t, machine, true)
	})
}

func TestARebootOutlastsThePowerOffOfAFormerOwner(t *testing.T) {
	onBothProtocols(t, func(r *guardRig, name string, machine *sim.BMC) {
		machine.HoldNext("power off", heldFor)
		r.askPower(name, node.Rebooting, 3*time.Second)
		r.restart()
		assert.Empty(r.t, r.awaitEnd(name).LastError)
		staysAs(r.t, machine, true)
	})
}

func TestAResumedShutdownIsNotSentAgain(t *testing.T) {
	onGateRig(t, 1, withForcedPower, func(r *guardRig) {
		name := r.runningRedfish(0)
		r.bmcs.BMC(0).HoldNext("soft off", heldFor)
		r.askPower(name, node.SoftPowerOff, 12*time.Second)
		r.restart()
		assert.Equal(r.t, node.PowerOff, r.awaitEnd(name).PowerState)
		assert.Equal(r.t, "GracefulShutdown", r.resetsSent(0))
	})
}

func TestAResentPacketCostsARebootSeconds(t *testing.T) {
	onGateRig(t, 1, withForcedPower, func(r *guardRig) {
		name, machine := r.adopted(0), r.bmcs.BMC(0)
		assert.Nil(r.t, r.askPower(name, node.Rebooting, 3*time.Second).Intent, "a sound BMC waits for nothing")

		machine.HoldNext("power off", 8*time.Second)
		machine.SetReactions(sim.LosesAnswer, sim.Obeys, sim.Obeys, sim.Obeys, sim.Obeys)
		n := r.askPower(name, node.Rebooting, 15*time.Second)
		assert.Nil(r.t, n.Intent)
		assert.Empty(r.t, n.LastError)
		assert.Greater(r.t, time.Since(machine.Condition().Cut), 10*time.Second, "the copy has cut nothing")
		staysAs(r.t, machine, true)
	})
}

func TestAResentPacketKeepsItsOwnEnd(t *testing.T) {
	onGateRig(t, 1, withForcedPower, func(r *guardRig) {
		name, machine := r.adopted(0), r.bmcs.BMC(0)
		r.awaitPower(name, node.PowerOff)
		machine.SetReactions(sim.LosesAnswer, sim.Obeys, sim.Obeys, sim.Obeys, sim.Obeys)
		require.NotNil(r.t, r.askPower(name, node.PowerOn, 4*time.Second).Copies)
		require.Nil(r.t, r.askPower(name, node.Rebooting, 3*time.Second).Intent)
		assert.Nil(r.t, r.askPower(name, node.PowerOff, 12*time.Second).Intent)
		staysAs(r.t, machine, false)
	})
}

func TestARebootResetsAMachineThatItsPowerOffHasPaused(t *testing.T) {
	onGateRig(t, 1, withForcedPower, func(r *guardRig) {
		name := r.runningRedfish(0)
		require.NoError(r.t, r.redfish.BMC(0).SetFault(simredfish.Pauses))
		assert.Empty(r.t, r.awaitPower(name, node.Rebooting).LastError)
		assert.Equal(r.t, "ForceOff ForceRestart", r.resetsSent(0))
	})
}
