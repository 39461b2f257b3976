// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim"
)

func TestARetryTakesAndKeepsTheConsentToMixedModels(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		var turnsOutOther atomic.Bool
		_, u, _ := siteWith(t, func(i int) sim.Hardware {
			h := sim.MixedHardware(i)
			if i == 2 && turnsOutOther.Load() {
				h.Model = "G400"
			}
			return h
		}, 1, 2)
		images := newServer(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "image") }))
		defer images.Close()
		args := map[string]any{"component": "bmc", "url": images.URL + "/bmc-8.0.bin", "checksum": strings.Repeat("0", 32)}
		job, err := u.CreateJob(t.Context(), client.JobRequest{Selector: "m[1-2]", Verb: "firmware", Args: args})
		require.Equal(t, "m1:failed m2:skipped", u.results(job, err))
		u.run("m1", "provision", "manage")
		_, err = u.Patch(t.Context(), "m1", client.Op{Op: "add", Path: "/maintenance", Value: false})
		require.NoError(t, err)

		turnsOutOther.Store(true)
		require.NoError(t, u.RefreshHardware(t.Context(), "m2"))
		_, err = u.RetryJob(t.Context(), job.UUID, client.JobOptions{})
		require.ErrorContains(t, err, "--allow mixed-models")

		allowed := client.JobOptions{AllowMixedModels: true}
		plan, err := u.RetryPlan(t.Context(), job.UUID, allowed)
		require.NoError(t, err)
		assert.Empty(t, plan.Refusal)
		job, err = u.RetryJob(t.Context(), job.UUID, allowed)
		require.Equal(t, "m1:failed m2:skipped", u.results(job, err))
		plan, err = u.RetryPlan(t.Context(), job.UUID, client.JobOptions{})
		require.NoError(t, err)
		assert.Empty(t, plan.Refusal)
		assert.Contains(t, strings.Join(plan.Warnings, " "), "machines that differ")
	})
}
