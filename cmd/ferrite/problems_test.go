// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/cluster/conductor"
	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

func TestBrokenMachinesAreListedAcknowledgedAndKeptOutOfAllocations(t *testing.T) {
	slow.Costly(t)
	api, _ := conductorWithNodes(t, 0, func(cfg *conductor.Config) {
		cfg.SyncInterval, cfg.Health.Interval, cfg.Health.KeepOut, cfg.IPMI.SubnetRate = 100*time.Millisecond, time.Second, 100, 0
	})
	machines := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 3 })
	for i := range machines.Len() {
		machines.BMC(i).Break("")
		succeeds(t, fmt.Sprintf("node enroll n%d --bmc %s --set bmc_port=%d --set bmc_user=admin --set bmc_password=password --set resource_class=c%d --wait",
			i, machines.Addr(i).Addr(), machines.Addr(i).Port(), i/2))
	}
	succeeds(t, "node set n[0-2] automated_clean=false")
	succeeds(t, "node provision provide n[0-2] --wait --yes")
	succeeds(t, "node power on n[0-2] --wait")
	healthIs := func(want string) {
		t.Helper()
		testwait.Until(t, "the health "+want, func() bool {
			return strings.Join(strings.Fields(transcript("node list --fields machine_health -o csv"))[2:], " ") == want
		})
	}
	healthIs("ok ok ok")
	machines.BMC(0).Break("\x1b[2J<b>", sim.LostSupply)
	machines.BMC(1).Break("", sim.LostSupply, sim.BadMemory)
	healthIs("critical critical ok")
	testwait.Until(t, "both causes", func() bool { return strings.Count(transcript("node problems n1"), "First seen") == 2 })
	assert.Regexp(t, `critical +Power supply 2: input lost +2 +n\[0-1\] .* no\n(.*\n)?Health: 2 critical, 0 warning, 1 ok, 0 unknown\.`, transcript("node problems"))
	assert.Equal(t, "0\nName\nn2\n", transcript("node list --select health=ok --fields name"))
	assert.Contains(t, transcript("allocation create a1 --resource-class c0"), "all suitable nodes have critical health")

	assert.Regexp(t, "^2\n.*no problem is named", transcript("node problems acknowledge"))
	assert.Regexp(t, "^2\n.*--cause is empty", transcript("node problems close --cause="))
	assert.Equal(t, "0\nAcknowledged, 1 problem: Power supply 2: input lost on n0\n", transcript("node problems acknowledge n0 --note ticket-7"))
	succeeds(t, "node problems acknowledge --cause supply --note another")
	succeeds(t, "node problems unacknowledge n1")
	assert.Regexp(t, `n0\n    \[2J<b> \(0x86\): .*input lost.*\n    First seen .*\n    Acknowledged .*: ticket-7\n`, transcript("node problems n0"))
	assert.NotContains(t, transcript("node problems --unacknowledged --details"), "n0")

	var report client.ProblemReport
	testwait.Until(t, "a later sighting than the stored one", func() bool {
		require.NoError(t, json.Unmarshal([]byte(succeeds(t, "node problems n1 --cause supply -o json")[2:]), &report))
		return report.Causes[0].LastSeen.Sub(report.Causes[0].FirstSeen) > time.Second/2
	})
	unseen := client.ProblemChoice{Selector: "*", Cause: report.Causes[0].Cause, Until: report.Causes[0].FirstSeen.Add(-time.Hour)}
	closed, err := api.ChangeProblems(t.Context(), "close", unseen)
	require.NoError(t, err)
	assert.Zero(t, closed)

	machines.BMC(0).Break("")
	machines.BMC(1).Break("")
	healthIs("ok critical ok")
	succeeds(t, "node problems close --cause memory")
	healthIs("ok ok ok")
	for i := range machines.Len() {
		assert.True(t, machines.BMC(i).Power(), "M1")
	}
}
