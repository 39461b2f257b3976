// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/errcode"
	"ferrite/internal/testkit/testwait"
)

func TestWavesThatRestartMachinesInUseNeedAnInterval(t *testing.T) {
	onGateRig(t, 3, nil, func(r *guardRig) {
		t, u, ctx := r.t, newJobUser(r.t, r.c), r.t.Context()
		for i := range 3 {
			r.adopted(i)
		}
		reboot := func(o client.JobOptions) (*client.Job, error) {
			return u.CreateJob(ctx, client.JobRequest{Selector: "m*", Verb: "power", Target: "rebooting", JobOptions: o})
		}
		_, err := reboot(client.JobOptions{WaveSize: 1})
		assert.Equal(t, errcode.NoInterval, client.CodeOf(err))
		_, err = reboot(client.JobOptions{Concurrency: 2})
		require.ErrorContains(t, err, "--wave-size 2 --interval", "only waves have a pause")

		_, err = reboot(client.JobOptions{WaveSize: 1, WaveCheck: "before"})
		assert.Equal(t, errcode.NoInterval, client.CodeOf(err), "a drain does not wait for the last wave")
		checked, err := reboot(client.JobOptions{WaveSize: 1, WaveCheck: "after"})
		require.NoError(t, err)
		r.want(400, "POST", "x/bulk/"+checked.UUID+"/continue", `{}`, "waiting_wave")
		r.want(400, "POST", "x/bulk/"+checked.UUID+"/continue", `{"wave":4}`)
		r.want(409, "POST", "x/bulk/"+checked.UUID+"/continue", `{"wave":2}`)
		require.Equal(t, "m0:skipped m1:skipped m2:skipped", u.results(u.CancelJob(ctx, checked.UUID)))
		r.want(400, "POST", "x/bulk/"+checked.UUID+"/retry", `{"wave_check":"none"}`, "need an interval")
		r.want(400, "POST", "x/bulk/"+checked.UUID+"/retry", `{"wave_check":["after"]}`, "Invalid wave_check")

		job, err := reboot(client.JobOptions{WaveSize: 1, Interval: 3600})
		require.NoError(t, err)
		testwait.Until(t, "the first wave", func() bool { j, err := u.GetJob(ctx, job.UUID); return err == nil && j.Counts.Succeeded == 1 })
		require.Equal(t, "m0:succeeded m1:skipped m2:skipped", u.results(u.CancelJob(ctx, job.UUID)))
		r.want(400, "POST", "x/bulk/"+job.UUID+"/retry", `{"interval":0}`, "need an interval")
		assert.Equal(t, "m1:succeeded m2:succeeded", u.results(u.RetryJob(ctx, job.UUID, client.JobOptions{Interval: 1})))
	})
}

func TestThePagesOfAWaveEndWithIt(t *testing.T) {
	onGateRig(t, 3, nil, func(r *guardRig) {
		t, u, ctx := r.t, newJobUser(r.t, r.c), r.t.Context()
		for i := range 3 {
			r.adopted(i)
		}
		job, err := u.CreateJob(ctx, client.JobRequest{Selector: "m*", Verb: "maintenance", Target: "on", JobOptions: client.JobOptions{WaveSize: 2}})
		require.NoError(t, err)

		var names []string
		for next := "/v1/x/bulk/" + job.UUID + "/nodes?wave=1&limit=1"; next != ""; {
			var page struct {
				Nodes []client.JobNode
				Next  string
			}
			require.NoError(t, u.Do(ctx, http.MethodGet, next[strings.Index(next, "/v1/"):], nil, &page))
			for _, n := range page.Nodes {
				names = append(names, n.Name)
			}
			next = page.Next
		}
		assert.Equal(t, []string{"m0", "m1"}, names)
	})
}

func TestAFirmwareJobNeedsAnIntervalOnlyIfItRestartsSystems(t *testing.T) {
	onGateRig(t, 2, nil, func(r *guardRig) {
		selector := r.runningRedfish(0) + " " + r.runningRedfish(1)
		update := func(status int, component, options string, parts ...string) {
			r.want(status, "POST", "x/bulk", `{"selector":"`+selector+`","verb":"firmware","dry_run":true`+options+
				`,"args":{"component":"`+component+`","url":"`+r.url+`"}}`, parts...)
		}
		update(400, "bios", `,"confirm_active":true`, "need an interval")
		update(202, "bios", `,"confirm_active":true,"interval":600`)
		update(202, "bmc", `,"confirm_active":true`)
	})
}
