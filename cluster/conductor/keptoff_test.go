// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

// These tests stop machines in an emergency (P15).

func (u jobUser) keepOff(selector string, forceAfter time.Duration) (*client.Job, error) {
	q := client.Shutdown{Soft: forceAfter > 0, ForceAfter: forceAfter, KeepOff: "no cooling"}.Job()
	q.Selector, q.ExpectInUse = selector, new(0)
	return u.CreateJob(u.t.Context(), q)
}

// resultsAfter is results for a job that takes long by the fake clock.
func (u jobUser) resultsAfter(wait time.Duration, job *client.Job, err error) string {
	u.t.Helper()
	time.Sleep(wait)
	return u.results(job, err)
}

func TestAPowerOffEndsTheWaitForAShutdown(t *testing.T) {
	onGateRig(t, 1, nil, func(r *guardRig) {
		name, u := r.redfishTenant(0, simredfish.NoShutdown), newJobUser(r.t, r.c)
		job, err := u.CreateJob(r.t.Context(), client.JobRequest{Selector: name, Verb: "power", Target: "soft power off"})
		time.Sleep(time.Minute)
		require.True(r.t, r.bmcs.BMC(0).Power())

		assert.Nil(r.t, r.askPower(name, node.PowerOff, 10*time.Second).Intent)
		assert.False(r.t, r.bmcs.BMC(0).Power())
		assert.Equal(r.t, name+":succeeded", u.results(job, err))
	})
}

func TestAShutdownIsForcedAfterARestart(t *testing.T) {
	onGateRig(t, 1, nil, func(r *guardRig) {
		name := r.redfishTenant(0, simredfish.NoShutdown)
		require.NoError(r.t, newJobUser(r.t, r.c).ShutDown(r.t.Context(), name, client.Shutdown{Soft: true, ForceAfter: 2 * time.Minute}))
		time.Sleep(100 * time.Second)
		r.restart()
		require.True(r.t, r.bmcs.BMC(0).Power())
		r.within(time.Minute, "the cut", func() bool { return !r.bmcs.BMC(0).Power() })
		assert.Empty(r.t, r.awaitEnd(name).LastError)
	})
}

func TestAStopHoldsUntilItsRestore(t *testing.T) {
	onGateRig(t, 5, withForcedPower, func(r *guardRig) {
		t, u := r.t, newJobUser(r.t, r.c)
		const runs, wasOff, repaired, silent, cleaned = 0, 1, 2, 3, 4
		for i := range cleaned {
			r.adopted(i)
		}
		r.awaitPower("m1", node.PowerOff)
		r.want(202, "PUT", "nodes/m2/maintenance", `{"reason":"fan"}`)
		r.bmcs.BMC(silent).SetDead(true)
		r.move(installable(t, r.c, r.bmcs, cleaned), "clean", `,"clean_steps":[{"interface":"deploy","step":"hold"}]`, "clean hold")

		job, err := u.keepOff("*", time.Minute)
		assert.Equal(t, "m0:succeeded m1:succeeded m2:succeeded m3:failed m4:succeeded", u.resultsAfter(5*time.Minute, job, err))
		assert.Equal(t, "m3", u.selected("kept_off=true power!=off"))

		r.restart()
		u = newJobUser(t, r.c)
		r.bmcs.BMC(silent).SetDead(false)
		r.bmcs.BMC(runs).SetPower(true)
		r.bmcs.BMC(repaired).SetPower(true)
		time.Sleep(5 * time.Minute)
		for i := range 5 {
			assert.False(t, r.bmcs.BMC(i).Power(), "machine %d", i)
		}
		r.want(409, "PUT", "nodes/m0/states/power", `{"target":"power on"}`, "no cooling", "ferrite node power restore")

		job, err = u.CreateJob(t.Context(), client.JobRequest{Selector: "kept_off=true", Verb: "power", Target: client.PowerRestore})
		assert.Equal(t, "m0:succeeded m1:succeeded m2:skipped m3:succeeded m4:skipped", u.resultsAfter(5*time.Minute, job, err))
		notes := map[int]string{wasOff: "did not run", repaired: "in maintenance", cleaned: "interrupted"}
		for n, err := range u.JobNodes(t.Context(), job.UUID) {
			require.NoError(t, err)
			assert.Contains(t, n.Error, notes[n.Index])
			assert.Equal(t, notes[n.Index] == "", r.bmcs.BMC(n.Index).Power(), n.Name)
		}
		assert.Empty(t, u.selected("kept_off=true"))

		assert.Equal(t, "m2 m4", u.selected("stayed_off=true"))
		assert.Equal(t, "m2:failed:409 m4:failed:409", u.run("stayed_off=true", "power", "power on"), "they need a person")
	})
}

func TestARestoreInWavesEndsNoLaterStop(t *testing.T) {
	onGateRig(t, 2, nil, func(r *guardRig) {
		t, u := r.t, newJobUser(r.t, r.c)
		r.adopted(0)
		r.adopted(1)
		job, err := u.keepOff("*", 0)
		require.Equal(t, "m0:succeeded m1:succeeded", u.resultsAfter(time.Minute, job, err))

		restore, err := u.CreateJob(t.Context(), client.JobRequest{
			Selector: "kept_off=true", Verb: "power", Target: client.PowerRestore, JobOptions: client.JobOptions{WaveSize: 1, Interval: 300},
		})
		require.NoError(t, err)
		time.Sleep(time.Minute)
		_, err = u.keepOff("*", 0)

		assert.Equal(t, "m0:succeeded m1:failed:409", u.resultsAfter(10*time.Minute, restore, err))
		assert.Equal(t, "m0 m1", u.selected("kept_off=true"))
		assert.False(t, r.bmcs.BMC(1).Power())
	})
}

func TestAStopOvertakesAStart(t *testing.T) {
	onBothProtocols(t, func(r *guardRig, name string, machine *sim.BMC) {
		boots := machine.Condition().Boots
		machine.HoldNext("power off", 20*time.Second)
		r.askPower(name, node.Rebooting, 5*time.Second)
		require.NoError(r.t, newJobUser(r.t, r.c).ShutDown(r.t.Context(), name, client.Shutdown{KeepOff: "no cooling"}))
		time.Sleep(5 * time.Minute)
		assert.Equal(r.t, boots, machine.Condition().Boots, "the reboot has started it")

		assert.Equal(r.t, node.PowerOn, r.awaitPower(name, node.PowerRestore).PowerState)
	})
}

func TestALateStartGetsNoTimeToShutDown(t *testing.T) { // S27
	onBothProtocols(t, func(r *guardRig, name string, machine *sim.BMC) {
		r.awaitPower(name, node.PowerOff)
		require.NoError(r.t, machine.SetFault(sim.NoShutdown)) // as in its self-test
		machine.HoldNext("power on", heldFor)
		asked := time.Now()
		r.awaitPower(name, node.PowerOn) // IPMI repeats it, and Redfish fails
		machine.SetPower(false)
		boots := machine.Condition().Boots

		require.NoError(r.t, newJobUser(r.t, r.c).ShutDown(r.t.Context(), name, client.Shutdown{Soft: true, ForceAfter: 10 * time.Minute, KeepOff: "no cooling"}))
		time.Sleep(heldFor + 20*time.Second - time.Since(asked))

		assert.Equal(r.t, boots+1, machine.Condition().Boots, "the held command starts it")
		assert.False(r.t, machine.Power())
	})
}

func TestAStopWatchesAnUnverifiedNode(t *testing.T) {
	onGateRig(t, 1, withForcedPower, func(r *guardRig) {
		r.want(201, "POST", "nodes", simulatedNode(r.bmcs, 0, "m0", ""))
		require.NoError(r.t, newJobUser(r.t, r.c).ShutDown(r.t.Context(), "m0", client.Shutdown{KeepOff: "no cooling"}))
		time.Sleep(time.Minute)

		r.bmcs.BMC(0).SetPower(true)
		time.Sleep(5 * time.Minute)
		assert.False(r.t, r.bmcs.BMC(0).Power())
	})
}

func TestAStopCutsNoFirmwareWrite(t *testing.T) { // S17
	for _, after := range []time.Duration{0, time.Second, 5 * time.Second, 20 * time.Second, time.Minute} {
		t.Run(after.String(), func(t *testing.T) {
			faults := []simredfish.Fault{"", simredfish.WritesWhileOff, simredfish.WritesLate, simredfish.WritesShowingOn}
			onGateRig(t, len(faults), withRealPauses, func(r *guardRig) {
				var names []string
				for i, fault := range faults {
					names = append(names, r.redfishTenant(i, fault))
				}
				for _, name := range names {
					r.serviceBIOS(name)
				}
				time.Sleep(after)
				_, err := newJobUser(r.t, r.c).keepOff("*", 0)
				require.NoError(r.t, err)
				time.Sleep(30 * time.Minute)
				for i, name := range names {
					r.intact(i)
					assert.False(r.t, r.bmcs.BMC(i).Power(), "%s: %+v", name, r.record(name).KeptOff)
				}
			})
		})
	}
}

func TestAFamilyIsRestoredTogether(t *testing.T) {
	onGateRig(t, 2, nil, func(r *guardRig) {
		parent, child := r.parentOfTenant()
		u := newJobUser(r.t, r.c)
		job, err := u.keepOff("*", 0)
		assert.Equal(r.t, fmt.Sprintf("%s:succeeded %s:succeeded", child, parent), u.resultsAfter(time.Minute, job, err))
		r.want(409, "PUT", "nodes/"+child+"/states/power", `{"target":"restore"}`, "parent")

		job, err = u.CreateJob(r.t.Context(), client.JobRequest{Selector: "*", Verb: "power", Target: client.PowerRestore})
		assert.NotContains(r.t, u.resultsAfter(5*time.Minute, job, err), "failed")
		assert.True(r.t, r.bmcs.BMC(0).Power() && r.bmcs.BMC(1).Power())
	})
}

func TestAPowerOffIsWarnedOfJobsThatStartItsMachines(t *testing.T) {
	u := newJobUser(t, start(t, settings(t)))
	u.enroll(nil, "n1", "n2", "n3")
	job, err := u.CreateJob(t.Context(), client.JobRequest{
		Selector: "n[1-2]", Verb: "power", Target: "power on", JobOptions: client.JobOptions{WaveSize: 1, Interval: 3600},
	})
	require.NoError(t, err)
	assert.Contains(t, fmt.Sprint(u.plan("*", "power", "power off", nil).Warnings), "ferrite job cancel "+job.UUID)
	assert.Empty(t, u.plan("n3", "power", "power off", nil).Warnings)
	assert.Empty(t, u.plan("*", "power", "power off", map[string]any{"keep_off": "heat"}).Warnings)
}
