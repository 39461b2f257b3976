// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/cluster/conductor"
	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// arrivingRows are the cases that every way of enrolling must end alike.
var arrivingRows = []struct {
	name, serial, use string
	runs              bool

	state   node.State
	provide string // a pattern for the plan of that verb
}{
	{"free", "sim-0", "", false, node.Manageable, "^erases$"},
	{"running", "", "", true, node.Manageable, "^erases found_running$"},
	{"swapped", "SIM-9", "", false, node.Manageable, "may be in use"},
	{"rounded", "5.254E+11", "", false, node.Manageable, "^erases$"},
	{"tenant", "", "database", true, node.Enroll, "enroll"},
}

func TestEveryWayOfEnrollingEndsAlike(t *testing.T) {
	slow.Costly(t)
	const (
		command = "node enroll -f rack.csv "
		named   = "running: The machine was running"
		ended   = `(?s)^1\n.*swapped failed: .*"SIM-9".*"SIM-2"; the node is in maintenance`
	)
	typed := func(t *testing.T, address string) {
		out := transcript(command + "--wait --api " + address)
		assert.Regexp(t, ended, out)
		assert.Contains(t, out, named)
	}
	killed := func(t *testing.T, api *client.Client, address string) {
		via, revive := dyingAPI(t, address)
		for runs := 0; ; runs++ {
			revive()
			out := transcript(command + "--wait --api " + via)
			if n, err := api.GetNode(t.Context(), "tenant"); err == nil {
				require.True(t, n.Retired)
			}
			if !strings.Contains(out, "teapot") && !strings.Contains(out, "418") {
				assert.Regexp(t, ended, out)
				return
			}
			require.Less(t, runs, 60, out)
		}
	}

	for name, way := range map[string]func(t *testing.T, api *client.Client, address string){
		"command":        func(t *testing.T, _ *client.Client, address string) { typed(t, address) },
		"killed command": killed,
		"single requests": func(t *testing.T, _ *client.Client, address string) {
			typed(t, without(t, address, arrivalPath, http.StatusForbidden))
		},
		"killed between single requests": func(t *testing.T, api *client.Client, address string) {
			killed(t, api, without(t, address, arrivalPath, http.StatusForbidden))
		},
		"verified later": func(t *testing.T, _ *client.Client, _ string) {
			succeeds(t, command)
			out := succeeds(t, "node provision manage --select retired=false --wait")
			assert.Contains(t, out, named)
			assert.Contains(t, out, "swapped: The node is held")
			assert.Contains(t, succeeds(t, "node provision provide running --dry-run"), named)
		},
		"API": func(t *testing.T, api *client.Client, _ string) {
			file, err := os.ReadFile("rack.csv")
			require.NoError(t, err)
			upload := wire.Enrollment{File: file, Filename: "rack.csv", Manage: true}
			require.NoError(t, api.Do(t.Context(), http.MethodPost, "/v1/x/enroll", upload, nil))
			checkArrivingRows(t, api)

			var again wire.Plan
			require.NoError(t, api.Do(t.Context(), http.MethodPost, "/v1/x/enroll", upload, &again))
			assert.Contains(t, fmt.Sprint(again.Warnings), named)
			assert.Regexp(t, `"SIM-9".*"SIM-2"; the node is in maintenance`, again.Machines[2].Error)
		},
	} {
		t.Run(name, func(t *testing.T) {
			ramdisk := images(t, map[string]string{"/a": aDisk}) + "/a"
			api, address := conductorWithNodes(t, 0, func(c *conductor.Config) {
				c.Boot.Listen = "127.0.0.1:0"
				c.Direct.Kernel, c.Direct.Ramdisk = ramdisk, ramdisk
			})
			writeArrivingRows(t)
			way(t, api, address)
			checkArrivingRows(t, api)
		})
	}
}

func writeArrivingRows(t *testing.T) {
	bmcs := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = len(arrivingRows) })
	file := "name,serial,in_use,bmc,bmc_port,mac,bmc_user,bmc_password,traits\n"
	for i, row := range arrivingRows {
		bmcs.BMC(i).SetPower(row.runs)
		at := bmcs.Addr(i)
		file += fmt.Sprintf("%s,%s,%s,%s,%d,%s,admin,password,CUSTOM_A\n", row.name, row.serial, row.use, at.Addr(), at.Port(), bmcs.MAC(i))
	}
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("rack.csv", []byte(file), 0o600))
}

func checkArrivingRows(t *testing.T, api *client.Client) {
	for _, row := range arrivingRows {
		n, err := api.WaitProvision(t.Context(), row.name, row.state)
		require.NoError(t, err)
		assert.Equal(t, []string{"CUSTOM_A"}, n.Traits, row.name)
		assert.Equal(t, row.use != "", n.Retired, row.name)
		assert.Contains(t, n.MaintenanceReason, row.use, row.name)
		assert.NotContains(t, n.DriverInfo, node.ExpectedSerialKey, row.name)

		ports, err := api.Ports(t.Context(), row.name)
		require.NoError(t, err)
		assert.Len(t, ports, 1, row.name)

		var plan client.Plan
		job := map[string]any{"selector": row.name, "verb": "provision", "target": "provide"}
		require.NoError(t, api.Do(t.Context(), http.MethodPost, "/v1/x/plan", job, &plan))
		got := plan.Groups[0].Refusal
		if plan.Groups[0].DestroysData {
			got += "erases"
		}
		for _, notice := range plan.Notices {
			got += " " + notice.Kind
		}
		assert.Regexp(t, row.provide, got, row.name)
	}
}

func TestADryRunOfAnArrivalAsksTheRules(t *testing.T) {
	api, _ := conductorWithNodes(t, 0)
	for boot, refusal := range map[string]string{"fake": "^$", "nonesuch": "nonesuch"} {
		fields := map[string]any{"driver": "fake-hardware", "boot_interface": boot}
		a := wire.Arrival{UUID: "00000000-0000-4000-8000-000000000001", Node: fields, Manage: true, DryRun: true}
		var found wire.Arrived
		require.NoError(t, api.Do(t.Context(), http.MethodPost, arrivalPath, a, &found))
		assert.Regexp(t, refusal, found.Error)

		_, err := api.GetNode(t.Context(), a.UUID)
		assert.Equal(t, http.StatusNotFound, client.Status(err))
	}
}
