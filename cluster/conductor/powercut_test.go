// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// runningRack makes active nodes m0, m1 ... whose machines run.
func runningRack(t *testing.T, c *Conductor, machines int) flowRig {
	r := flowRig{t: t, c: c, bmcs: simulated(t, machines)}
	for i := range machines {
		name := fmt.Sprintf("m%d", i)
		r.bmcs.BMC(i).SetPower(true)
		r.want(http.StatusCreated, "POST", "nodes", simulatedNode(r.bmcs, i, name, `,"deploy_interface":"fake"`))
		r.move(name, "manage", "", "manageable")
		r.move(name, "adopt", "", "active")
	}
	return r
}

// powerCommands returns when the machines got their power commands, in order.
func powerCommands(f *sim.Fleet) (times []time.Time) {
	for i := range f.Len() {
		for _, c := range f.BMC(i).Commands() {
			if strings.HasPrefix(c.Name, "chassis control") {
				times = append(times, c.Time)
			}
		}
	}
	slices.SortFunc(times, time.Time.Compare)
	return times
}

func TestThreeConductorsStartOneMachineASecond(t *testing.T) { // P10
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		const machines = 15
		cs := several(t, 3, func(_ int, c *Config) { c.SyncInterval, c.IPMI.MinCommandInterval = time.Second, 0 })
		agree(t, cs...)
		r := runningRack(t, cs[0], machines)
		for i := range machines {
			r.bmcs.BMC(i).SetPower(false)
		}
		testwait.Until(t, "all are switched", func() bool {
			time.Sleep(time.Second)
			return len(powerCommands(r.bmcs)) == machines
		})
		times := powerCommands(r.bmcs)
		for i := 1; i < machines; i++ {
			assert.Greater(t, times[i].Sub(times[i-1]), 900*time.Millisecond)
		}
		for i := range machines { // the simulator ends first, and a conductor would wait for an unconfirmed power-on
			r.settles(fmt.Sprint("m", i), "active", `"power_state":"power on"`, `"target_power_state":null`)
		}
	})
}

func TestAMachineThatWaitsForItsTurnCostsNothingAndTakesRequests(t *testing.T) { // P10
	slow.Test(t, "it runs a whole conductor")
	onFakeClock(t, func(t *testing.T) {
		cfg := settings(t)
		cfg.SyncInterval, cfg.PowerOnEvery = time.Second, time.Since(time.Unix(0, 0))+time.Hour // the next slot is an hour away
		r := runningRack(t, start(t, cfg), 2)
		time.Sleep(10 * time.Second)
		commits := r.c.fleet.Stats().Commits
		r.bmcs.BMC(0).SetPower(false)
		r.bmcs.BMC(1).SetPower(false)
		time.Sleep(20 * time.Second) // many more readings than retries
		assert.Equal(t, commits, r.c.fleet.Stats().Commits)
		_, page := get(t, r.c.apiURL+"/metrics")
		assert.Contains(t, page, "\nconductor_power_ons_waiting 2\n")

		r.want(http.StatusAccepted, "PUT", "nodes/m1/states/power", `{"target":"power on"}`)
		time.Sleep(10 * time.Second)
		assert.Len(t, powerCommands(r.bmcs), 1)
	})
}

// m0 and m1 stay off. An operator switches m2 off after the outage, and tries that with m3 during it. m4 starts by itself, but late.
func TestOneJobStartsTheMachinesThatStayedOff(t *testing.T) { // P11
	slow.Test(t, "it runs a whole conductor")
	onFakeClock(t, func(t *testing.T) {
		cfg := settings(t)
		cfg.Health.Interval = 15 * time.Minute
		r := runningRack(t, start(t, cfg), 5)
		u := newJobUser(t, r.c)
		each := func(do func(*sim.BMC)) {
			for i := range r.bmcs.Len() {
				do(r.bmcs.BMC(i))
			}
		}
		listed := func() string {
			return r.want(http.StatusOK, "GET", "x/problems", "")
		}
		each(func(b *sim.BMC) { b.SetDead(true); b.SetPower(false) })
		require.NoError(t, u.SetPower(t.Context(), "m3", node.PowerOff, 0))
		time.Sleep(10 * time.Minute)
		require.Equal(t, "m0 m1 m2 m3 m4", u.selected(`fault="power failure"`))
		assert.Empty(t, u.selected("stayed_off=true"))

		each(func(b *sim.BMC) { b.SetDead(false) })
		time.Sleep(6 * time.Minute)
		require.Equal(t, "m0 m1 m2 m4", u.selected("stayed_off=true"))
		assert.Regexp(t, `"cause":"Machine: in use, but stayed off","severity":"critical","nodes":4`, listed())

		r.bmcs.BMC(4).SetPower(true)
		time.Sleep(time.Minute)
		job, err := u.CreateJob(t.Context(), client.JobRequest{
			Selector: "stayed_off=true", Verb: "power", Target: "power on", JobOptions: client.JobOptions{WaveSize: 1, Interval: 10},
		})
		require.NoError(t, u.SetPower(t.Context(), "m2", node.PowerOff, 0))
		time.Sleep(time.Minute)
		assert.Equal(t, "m0:succeeded m1:succeeded m2:failed:412", u.results(job, err))
		assert.Equal(t, "m0 m1 m4", u.selected("power=on"))
		assert.Len(t, powerCommands(r.bmcs), 2)
		assert.NotContains(t, listed(), "stayed off")
	})
}

// An operator tries to switch m0 off during a short outage, and puts m1 into maintenance during a long one.
func TestAMachineThatAnOperatorHasStoppedDuringTheOutageIsNotStarted(t *testing.T) { // P11
	slow.Test(t, "it runs a whole conductor")
	onFakeClock(t, func(t *testing.T) {
		cfg := settings(t)
		cfg.Policy.MaxRetries = 10
		r := runningRack(t, start(t, cfg), 2)
		u := newJobUser(t, r.c)
		for i := range 2 {
			r.bmcs.BMC(i).SetDead(true)
			r.bmcs.BMC(i).SetPower(false)
		}
		require.NoError(t, u.SetPower(t.Context(), "m0", node.PowerOff, 0))
		time.Sleep(3 * time.Minute)
		r.want(http.StatusOK, "GET", "nodes/m0", "", `"maintenance":false`, `"power_state":"power on"`, "Failed to change power state")
		r.bmcs.BMC(0).SetDead(false)
		time.Sleep(time.Hour)
		require.Equal(t, "m1", u.selected(`fault="power failure"`))
		r.want(http.StatusAccepted, "PUT", "nodes/m1/maintenance", `{"reason":"the supply smokes"}`)
		r.bmcs.BMC(1).SetDead(false)
		time.Sleep(7 * time.Minute)
		r.want(http.StatusOK, "GET", "nodes/m1", "", `"fault":null`, `"maintenance_reason":"the supply smokes"`)
		r.want(http.StatusAccepted, "DELETE", "nodes/m1/maintenance", "")
		time.Sleep(2 * time.Minute)

		assert.Equal(t, "m0 m1", u.selected("power=off maintenance=false"))
		assert.Empty(t, u.selected("stayed_off=true"))
		assert.Empty(t, powerCommands(r.bmcs))
	})
}

func TestASpareThatWasStartedInMaintenanceProtectsOnlyItself(t *testing.T) { // L6
	slow.Test(t, "it runs a whole conductor")
	onFakeClock(t, func(t *testing.T) {
		cfg := settings(t)
		r := flowRig{t: t, c: start(t, cfg), bmcs: simulated(t, 1)}
		r.want(http.StatusCreated, "POST", "nodes", simulatedNode(r.bmcs, 0, "m0", `,"deploy_interface":"fake"`))
		r.move("m0", "manage", "", "manageable")
		r.move("m0", "provide", "", "available")
		r.want(http.StatusAccepted, "PUT", "nodes/m0/maintenance", `{"reason":"repair"}`)
		stop(t, r.c)

		r.c = start(t, cfg)
		r.bmcs.BMC(0).SetPower(true)
		r.want(http.StatusAccepted, "DELETE", "nodes/m0/maintenance", "")
		time.Sleep(2 * cfg.SyncInterval)
		r.want(http.StatusOK, "GET", "x/doubt", "", `"open":false`, `"suspect":{"count":1`)
		r.want(http.StatusOK, "GET", "nodes/m0", "", `"power_state":"power on"`, `"maintenance":true`)
	})
}

// Starting the child would start its parent too.
func TestAParentsPowerOffTakesItsChildOffTheList(t *testing.T) { // P11
	slow.Test(t, "it runs a whole conductor")
	onFakeClock(t, func(t *testing.T) {
		r := runningRack(t, start(t, settings(t)), 2)
		u := newJobUser(t, r.c)
		r.set("m1", "/parent_node", fmt.Sprintf("%q", field(r.want(http.StatusOK, "GET", "nodes/m0", ""), "uuid")))
		r.bmcs.BMC(1).SetDead(true)
		r.bmcs.BMC(1).SetPower(false)
		time.Sleep(10 * time.Minute)
		r.bmcs.BMC(1).SetDead(false)
		time.Sleep(6 * time.Minute)
		require.Equal(t, "m1", u.selected("stayed_off=true"))
		assert.Equal(t, "m0:succeeded", u.run("m0", "power", "power off"))
		assert.Empty(t, u.selected("stayed_off=true"))
	})
}

// m0 overheats. The BMC of m1 is away, and then shows its machine as off. A technician switches m2 off in maintenance.
func TestAMachineThatKeepsSwitchingItselfOffStaysOff(t *testing.T) { // P14
	slow.Test(t, "it runs a whole conductor")
	onFakeClock(t, func(t *testing.T) {
		cfg := settings(t)
		cfg.Health.Interval = 15 * time.Minute
		r := runningRack(t, start(t, cfg), 3)
		u := newJobUser(t, r.c)
		listed := func() string { return r.want(http.StatusOK, "GET", "x/problems", "") }
		time.Sleep(2 * time.Minute)

		for round := range 3 {
			r.want(http.StatusAccepted, "PUT", "nodes/m2/maintenance", `{"reason":"a fan"}`)
			r.bmcs.BMC(1).SetDead(true)
			for i := range 3 {
				r.bmcs.BMC(i).SetPower(false)
			}
			time.Sleep(60 * time.Second) // a reading of m1 fails, but too few for a power failure
			r.bmcs.BMC(1).SetDead(false)
			r.want(http.StatusAccepted, "DELETE", "nodes/m2/maintenance", "")
			time.Sleep(5 * time.Minute)

			if round < 2 {
				assert.Contains(t, listed(), `"cause":"Machine: switched itself off, and was started again","severity":"warning","nodes":1`)
			}
		}

		assert.Empty(t, u.selected("stayed_off=true"))
		assert.Equal(t, "m1 m2", u.selected("power=on"))
		assert.Contains(t, listed(), `"cause":"Machine: keeps switching itself off, and stays off","severity":"critical","nodes":1`)
		assert.NotRegexp(t, "started again|power failure", listed())
		_, page := get(t, r.c.apiURL+"/metrics")
		assert.Contains(t, page, "\nconductor_self_power_offs_total 3\n")

		assert.Equal(t, "m0:succeeded", u.run("m0", "power", "power on"))
		time.Sleep(time.Minute)
		assert.NotContains(t, listed(), "itself")
	})
}
