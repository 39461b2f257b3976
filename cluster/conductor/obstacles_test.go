// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/testwait"
)

func (u jobUser) obstacles(name string) []client.Obstacle {
	u.t.Helper()
	list, err := u.Obstacles(u.t.Context(), name)
	require.NoError(u.t, err)
	return list.Obstacles
}

func kindsOf(obstacles []client.Obstacle) (kinds []string) {
	for _, o := range obstacles {
		kinds = append(kinds, o.Kind)
	}
	return kinds
}

func TestANodeAndAPlanListAllObstaclesAtOnce(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		cfg := settings(t)
		cfg.MaxTeardowns = 1
		c := start(t, cfg)
		u := newJobUser(t, c)
		u.deploy("n1", "n2", "n3")
		assert.Empty(t, u.obstacles("n1"), "use alone stops nothing")
		require.Equal(t, "n3:succeeded", u.run("n3", "provision", "undeploy"))
		require.Equal(t, "n2:failed:503", u.run("n2", "provision", "undeploy"))

		limited := u.plan("n[1-2]", "provision", "undeploy", nil)
		assert.Equal(t, 2, limited.Lost, "an admin lifts the limit for these losses")
		assert.Equal(t, []string{"teardown_limit"}, kindsOf(limited.Groups[0].Obstacles))

		protect := []client.Op{{Op: "add", Path: "/protected", Value: true}, {Op: "add", Path: "/protected_reason", Value: "payroll"}}
		require.NotContains(t, u.run("n[1-2]", "patch", "", protect...), "failed")
		stop(t, c)
		u = newJobUser(t, startAfterADay(t, cfg))

		all := []string{"protected", "doubt", "teardown_limit"}
		obstacles := u.obstacles("n1")
		require.Equal(t, all, kindsOf(obstacles))
		assert.Contains(t, obstacles[0].Reason, "payroll")
		assert.Equal(t, "ferrite node set n1 protected=false", obstacles[0].Command)
		for _, o := range obstacles {
			assert.NotZero(t, o.Since, o.Kind)
			assert.Contains(t, o.Stops, client.StoppedRequest{Verb: "provision", Target: "deleted"}, o.Kind)
			assert.NotContains(t, o.Stops, client.StoppedRequest{Verb: "power", Target: "power off"}, o.Kind)
		}

		groups := u.plan("n[1-2]", "provision", "undeploy", nil).Groups
		require.Len(t, groups, 1)
		require.Equal(t, all, kindsOf(groups[0].Obstacles))
		assert.Equal(t, groups[0].Obstacles[0].Reason, groups[0].Refusal)
		assert.Equal(t, obstacles[1].Since, groups[0].Obstacles[1].Since)

		wrongState := u.plan("n1", "provision", "provide", nil).Groups[0]
		assert.Contains(t, wrongState.Refusal, "cannot be performed in state")
		assert.Equal(t, []string{"doubt"}, kindsOf(wrongState.Obstacles))
	})
}

func TestARefusalForMaintenanceNamesTheOtherObstacles(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		c := start(t, settings(t))
		u := newJobUser(t, c)
		u.deploy("n1")
		marks := []client.Op{{Op: "add", Path: "/protected", Value: true}, {Op: "add", Path: "/maintenance", Value: true}}
		require.NotContains(t, u.run("n1", "patch", "", marks...), "failed")
		status, body := ask(t, c, "PUT", "/v1/nodes/n1/states/provision", `{"target":"rebuild"}`)
		assert.Equal(t, 400, status)
		assert.Contains(t, body, "in maintenance mode. The node is protected.")
	})
}

func TestARunningFirmwareWriteSaysNotToCutThePower(t *testing.T) { // S17
	onFakeClock(t, func(t *testing.T) {
		const warning = "Firmware is being written. Do not cut the power."
		r := newGuardRig(t, 1, "hpe")
		r.enroll("m", 0, "fake")
		r.redfish.BMC(0).SetFault(simredfish.TaskStalls)
		r.want(http.StatusAccepted, "PUT", "nodes/m/states/provision", `{"target":"clean","disable_ramdisk":true,"clean_steps":[`+updateStep("bios", "2.1")+`]}`)
		testwait.Until(t, "the wait for the task", func() bool { n := r.record("m"); return n.Paused != nil && n.Intent == nil })

		u := newJobUser(t, r.c)
		work := u.obstacles("m")[0]
		assert.Contains(t, work.Reason, warning)
		assert.Empty(t, work.Command)
		assert.Contains(t, work.Stops, client.StoppedRequest{Verb: "power", Target: "power off"})
		assert.NotContains(t, work.Stops, client.StoppedRequest{Verb: "provision", Target: "abort"})
		assert.Contains(t, u.plan("m", "power", "power off", nil).Groups[0].Obstacles[0].Reason, warning)
		for _, force := range []bool{false, true} {
			_, err := u.Release(t.Context(), "m", force)
			require.ErrorContains(t, err, warning)
		}
		r.want(http.StatusOK, "GET", "x/summary", "", `"firmware_work":1`)
	})
}
