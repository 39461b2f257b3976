// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/errcode"
	"ferrite/internal/sim"
	"ferrite/node"
)

// In these tests, an emergency stop meets other people's requests, and BMCs that do not obey (P15).

// restore creates a job that ends a reason; "" = the only one.
func (u jobUser) restore(selector, reason string) (*client.Job, error) {
	q := client.JobRequest{Selector: selector, Verb: "power", Target: client.PowerRestore}
	if reason != "" {
		q.Args = map[string]any{"reason": reason}
	}
	return u.CreateJob(u.t.Context(), q)
}

func (r *guardRig) stop(name, reason string) {
	r.t.Helper()
	require.NoError(r.t, newJobUser(r.t, r.c).ShutDown(r.t.Context(), name, client.Shutdown{KeepOff: reason}))
}

func TestARestoreEndsOnlyItsOwnReason(t *testing.T) {
	onGateRig(t, 2, withForcedPower, func(r *guardRig) {
		t, u := r.t, newJobUser(r.t, r.c)
		r.adopted(0)
		r.adopted(1)
		r.stop("m0", "electrician")
		job, err := u.keepOff("*", 0)
		require.Equal(t, "m0:succeeded m1:succeeded", u.resultsAfter(time.Minute, job, err))
		r.restart()
		u = newJobUser(t, r.c)
		assert.Equal(t, "m0", u.selected("kept_off_reason=electrician"))
		assert.Equal(t, "m0 m1", u.selected(`kept_off_reason="no cooling"`))
		r.want(200, "GET", "x/nodes/m0/obstacles", "", `"kind":"stop"`, `"reason":"electrician"`, `"reason":"no cooling"`)

		_, err = u.restore("kept_off=true", "")
		assert.Equal(t, errcode.SeveralReasons, client.CodeOf(err))
		_, err = u.restore("kept_off=true", "no coolign")
		assert.Equal(t, errcode.UnknownReason, client.CodeOf(err))
		r.want(409, "PUT", "nodes/m0/states/power", `{"target":"restore"}`, "electrician", "no cooling")

		job, err = u.restore("kept_off=true", "no cooling")
		assert.Equal(t, "m0:succeeded m1:succeeded", u.resultsAfter(5*time.Minute, job, err))
		assert.False(t, r.bmcs.BMC(0).Power())
		assert.True(t, r.bmcs.BMC(1).Power())

		job, err = u.restore("kept_off=true", "")
		assert.Equal(t, "m0:succeeded", u.resultsAfter(5*time.Minute, job, err))
		assert.True(t, r.bmcs.BMC(0).Power())
	})
}

func TestARestoreStartsWhatWasMeantToRun(t *testing.T) {
	withLimit := func(c *Config) { // as by default, a teardown is first tried as a dry run
		withForcedPower(c)
		c.MaxTeardowns = 5
	}
	onGateRig(t, 3, withLimit, func(r *guardRig) {
		t, u := r.t, newJobUser(r.t, r.c)
		const switchedOff, deleted, tripped = 0, 1, 2
		for i := range 3 {
			r.adopted(i)
		}
		r.bmcs.BMC(tripped).SetPower(false)
		job, err := u.keepOff("*", 0)
		require.NotContains(t, u.resultsAfter(time.Minute, job, err), "failed")
		r.awaitPower("m0", node.PowerOff)
		r.want(409, "PUT", "nodes/m1/states/provision", `{"target":"deleted"}`, "kept off")
		r.restart()
		u = newJobUser(t, r.c)

		plan := u.plan("*", "power", client.PowerRestore, nil)
		require.Len(t, plan.Notices, 1)
		assert.Contains(t, plan.Notices[0].Sentence, "m[0-1]")
		job, err = u.restore("*", "")
		assert.Equal(t, "m0:skipped m1:skipped m2:succeeded", u.resultsAfter(5*time.Minute, job, err))
		assert.False(t, r.bmcs.BMC(switchedOff).Power())
		assert.False(t, r.bmcs.BMC(deleted).Power())
		assert.True(t, r.bmcs.BMC(tripped).Power())
		assert.Empty(t, u.selected("stayed_off=true"))
	})
}

func TestARetriedRestoreStartsTheMachineAndEndsNoLaterStop(t *testing.T) {
	onGateRig(t, 2, withForcedPower, func(r *guardRig) {
		t, u := r.t, newJobUser(r.t, r.c)
		r.adopted(0)
		r.bmcs.BMC(1).SetPower(true)
		r.ipmiNode("unused", 1)
		job, err := u.keepOff("*", 0)
		require.NotContains(t, u.resultsAfter(time.Minute, job, err), "failed")
		r.bmcs.BMC(0).SetRefusePower(true)
		r.bmcs.BMC(1).SetRefusePower(true)
		job, err = u.restore("*", "")
		require.Equal(t, "m0:failed unused:failed", u.resultsAfter(15*time.Minute, job, err))
		assert.Equal(t, "m0 unused", u.selected("stayed_off=true"))

		r.bmcs.BMC(0).SetRefusePower(false)
		r.bmcs.BMC(1).SetRefusePower(false)
		r.stop("m0", "smoke")
		r.want(202, "POST", "x/bulk/"+job.UUID+"/retry", `{}`)
		time.Sleep(5 * time.Minute)
		assert.False(t, r.bmcs.BMC(0).Power())
		assert.True(t, r.bmcs.BMC(1).Power())
	})
}

func TestAFreeMachineThatIsKeptOffShowsMaintenance(t *testing.T) {
	onGateRig(t, 1, withForcedPower, func(r *guardRig) {
		name := installable(r.t, r.c, r.bmcs, 0)
		r.move(name, "provide", "", "available")
		r.stop(name, "heat")
		r.awaitEnd(name)

		r.want(200, "GET", "nodes/"+name, "", `"maintenance":true`, `"fault":null`, `"maintenance_reason":"emergency stop: heat"`)
		r.want(200, "GET", "nodes?maintenance=true", "", name)
		r.want(409, "DELETE", "nodes/"+name+"/maintenance", "", "power restore")
		r.want(409, "PATCH", "nodes/"+name, `[{"op":"replace","path":"/maintenance","value":false}]`)
		r.want(200, "PATCH", "nodes/"+name, `[{"op":"add","path":"/extra/rack","value":7}]`)
		r.bmcs.BMC(0).SetPower(true)
		r.within(5*time.Minute, "the power sync", func() bool { return !r.bmcs.BMC(0).Power() })

		r.awaitEnd(name)
		r.awaitPower(name, node.PowerRestore)
		r.want(200, "GET", "nodes/"+name, "", `"maintenance":false`, `"maintenance_reason":null`, `"power_state":"power off"`)
	})
}

func TestAStopLocksNoAccount(t *testing.T) { // S28
	onBothProtocols(t, func(r *guardRig, name string, machine *sim.BMC) {
		machine.SetPassword("changed behind our back")
		r.restart() // which ends the open session
		time.Sleep(10 * time.Minute)
		shutdown := client.Shutdown{KeepOff: "heat", Soft: true}
		require.NoError(r.t, newJobUser(r.t, r.c).ShutDown(r.t.Context(), name, shutdown))
		time.Sleep(30 * time.Minute)
		assert.Equal(r.t, node.MaxRefusals+1, machine.Account().MostRefused, "the request has one try")
	})
}

func TestAStopEndsTheRepeatsOfAPowerOn(t *testing.T) {
	onGateRig(t, 1, withForcedPower, func(r *guardRig) {
		name, machine := r.adopted(0), r.bmcs.BMC(0)
		r.awaitPower(name, node.PowerOff)
		boots := machine.Condition().Boots
		machine.SetReactions(sim.IsBusy, sim.IsBusy, sim.IsBusy, sim.IsBusy, sim.IsBusy, sim.Obeys)
		r.askPower(name, node.PowerOn, 3*time.Second)
		r.stop(name, "heat")
		time.Sleep(5 * time.Minute)
		assert.Equal(r.t, boots, machine.Condition().Boots)
		assert.False(r.t, machine.Power())
	})
}

func TestAStopEndsAnInspectionByTheBMC(t *testing.T) {
	onGateRig(t, 1, nil, func(r *guardRig) {
		machine := r.bmcs.BMC(0)
		machine.SetPower(true)
		name := r.redfishNode(r.redfish, 0, `,"inspect_interface":"redfish"`)
		machine.SetLatency(3 * time.Second)
		r.ask(202, name, "inspect", "")
		time.Sleep(2 * time.Second)
		r.stop(name, "heat")
		assert.Equal(r.t, node.InspectFailed, r.record(name).ProvisionState)
		r.within(15*time.Second, "the power-off", func() bool { return !machine.Power() })

		r.awaitEnd(name)
		assert.Equal(r.t, node.PowerOn, r.awaitPower(name, node.PowerRestore).PowerState, "nothing was done to it")
	})
}
