// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	apiclient "ferrite/client"
	"ferrite/internal/testkit/testwait"
)

// TestJobRebootsEachMachineOnce kills the conductor that runs a job while machines reboot (J1). The BMCs count the commands.
// With FERRITE_LONG it goes on to kill the leader of the log, and then all conductors at once.
func TestJobRebootsEachMachineOnce(t *testing.T) {
	t.Parallel()
	const wave = 30
	kills := 1
	if os.Getenv("FERRITE_LONG") != "" {
		kills = 3
	}
	machines := wave * (kills + 1)
	f, e := newFarm(t, machines), newEnsemble(t, 3)
	for i := range machines {
		f.put(i, map[string]any{"power": "on"})
		e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": fmt.Sprint("m", i), "driver": "ipmi", "driver_info": f.driverInfo(i)})
		// The owner claims the node by this change, so that its loss is a takeover even if the node is idle.
		e.must(http.StatusOK, "PATCH", fmt.Sprint("/v1/nodes/m", i), []map[string]any{{"op": "add", "path": "/extra/rack", "value": "r1"}})
	}
	const path = "/v1/x/bulk/00000000-0000-4000-8000-000000000001"
	testwait.Until(t, "the job to be created", func() bool {
		code, _, _ := e.ask("POST", "/v1/x/bulk", map[string]any{"uuid": path[len(path)-36:], "selector": "m*", "verb": "power", "target": "rebooting", "wave_size": wave})
		return code == http.StatusAccepted || code == http.StatusConflict
	})
	job := e.must(http.StatusOK, "GET", path, nil)
	runner := e.all[slices.IndexFunc(e.all, func(s *site) bool { return s.name() == job["conductor"] })]
	for round := range kills {
		victims := [][]*site{{runner}, {e.leader()}, e.all}[round]
		testwait.Until(t, "a wave to reach the BMCs", func() bool { return len(f.commands(round*wave+wave/2)) > 0 })
		for _, s := range victims {
			s.p.kill()
		}
		if round == 0 {
			testwait.Until(t, "another conductor to adopt the job", func() bool { return e.must(http.StatusOK, "GET", path, nil)["conductor"] != runner.name() })
		}
		if kills > 1 {
			e.startAll()
		}
	}
	testwait.Until(t, "the end of the job", func() bool { job = e.must(http.StatusOK, "GET", path, nil); return job["finished_at"] != nil })
	require.Equal(t, "succeeded", job["state"], e.must(http.StatusOK, "GET", path+"/nodes?state=failed,unconfirmed", nil))

	api := apiclient.New(e.others(runner)[0].api, apiclient.WithRetry(30, time.Second))
	defer api.Close()
	takeovers := 0
	for i := range machines {
		// A new owner may repeat the command of the phase that it finds (S12), which does nothing to the machine.
		assert.Equal(t, []string{"power off", "power on"}, slices.Compact(f.commands(i)), "machine %d", i)
		events, err := api.Timeline(t.Context(), fmt.Sprint("m", i), apiclient.TimelineQuery{RequestID: fmt.Sprint(job["request_id"])})
		require.NoError(t, err)
		kinds := map[string]int{}
		for _, e := range events {
			kinds[e.Kind]++
		}
		assert.Equal(t, 1, kinds["request"], "machine %d", i)
		takeovers += kinds["takeover"]
	}
	assert.Positive(t, takeovers)
}
