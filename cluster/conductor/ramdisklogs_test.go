// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// keeps waits until the logs of a node are those of these flows, the oldest first, and returns the newest journal.
func (r flowRig) keeps(name string, flows ...string) string {
	r.t.Helper()
	api := newClient(r.t, r.c.apiURL)
	defer api.Close()
	var list client.RamdiskLogList
	var err error
	testwait.Until(r.t, "the logs to be stored", func() bool {
		list, err = api.RamdiskLogs(r.t.Context(), name)
		return err == nil && len(list.Logs) >= len(flows)
	})
	var kept []string
	for _, log := range slices.Backward(list.Logs) {
		kept = append(kept, fmt.Sprint(log.Flow, map[bool]string{true: " failed"}[log.Failed], log.Problem))
	}
	require.Equal(r.t, flows, kept)
	text, err := api.RamdiskLogText(r.t.Context(), name, list.Logs[0].ID, "journal")
	require.NoError(r.t, err)
	return text
}

func TestARamdisksLogsAreFetchedBeforeItEnds(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		newFlowRig(t, 3, func(c *Config) { c.RamdiskLogs.Collect, c.Policy.OffInCleanFail = "always", true }).together(map[string]func(flowRig){
			"deployment and rescue": func(r flowRig) {
				name := r.available(0, "direct")
				r.move(name, "active", "", "active")
				r.move(name, "rescue", `,"rescue_password":"x"`, "rescue")
				r.keeps(name, "deploy", "rescue")
			},
			"a failed step": func(r flowRig) {
				name := r.available(1, "direct")
				r.set(name, "/instance_info/image_checksum", strconv.Quote(strings.Repeat("ab", 32)))
				r.move(name, "active", "", "deploy failed")
				require.Contains(r.t, r.keeps(name, "deploy failed"), "ImageChecksumError")
			},
			"inspection, and a failure outside the agent that powers off": func(r flowRig) {
				name := installable(r.t, r.c, r.bmcs, 2)
				r.set(name, "/inspect_interface", `"agent"`)
				r.move(name, "inspect", "", "manageable")
				r.keeps(name, "inspect")
				r.move(name, "clean", `,"clean_steps":[{"interface":"deploy","step":"unknown"}]`, "clean failed", `"power_state":"power off"`)
				require.Contains(r.t, r.keeps(name, "inspect", "clean failed"), "get_clean_steps")
			},
		})
	})
}

// A real machine boots for minutes, so its flow is waiting when the agent reports. That first heartbeat already starts the step
// after which the agent closes its API.
func TestLogsOfARescueAreFetchedAfterASlowBoot(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRigWithAgents(t, 1, func(c *Config) { c.RamdiskLogs.Collect = "always" }, func(a *agents.Config) { a.Boot = time.Second })
		name := r.available(0, "direct")
		r.move(name, "active", "", "active")
		r.move(name, "rescue", `,"rescue_password":"x"`, "rescue")
		r.keeps(name, "deploy", "rescue")
	})
}
