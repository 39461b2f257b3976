// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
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
	"ferrite/persistence/datadir"
)

// startAfterADay starts a stopped conductor as if it had last run a day ago.
func startAfterADay(t *testing.T, cfg Config) *Conductor {
	t.Helper()
	require.NoError(t, datadir.Folder(cfg.DataDir).NoteRun(time.Now().Add(-24*time.Hour), 0))
	return start(t, cfg)
}

func TestDoubtCancelsAJobAndProtectsItsPendingNodes(t *testing.T) { // J3, L6
	onFakeClock(t, func(t *testing.T) {
		cfg, ctx := settings(t), t.Context()
		c := start(t, cfg)
		u := newJobUser(t, c)
		u.enroll(nil, "n1", "n2", "n3")
		job, err := u.CreateJob(ctx, client.JobRequest{Selector: "n1 n2", Verb: "power", Target: "power off", JobOptions: client.JobOptions{WaveSize: 1, Interval: 3600}})
		require.NoError(t, err)
		testwait.Until(t, "the first wave", func() bool { j, err := u.GetJob(ctx, job.UUID); return err == nil && j.Counts.Succeeded == 1 })
		stop(t, c)

		u = newJobUser(t, startAfterADay(t, cfg))
		assert.Equal(t, "n1:succeeded n2:skipped", u.results(job, nil))
		assert.Equal(t, "n2", u.selected("maintenance=true"))
		d, err := u.LiftDoubt(ctx)
		require.NoError(t, err)
		assert.Equal(t, 1, d.Suspect.Count)
		assert.Equal(t, "n2:failed:409", u.results(u.RetryJob(ctx, job.UUID, client.JobOptions{})))
	})
}

func TestAnUpgradeAfterGoingBackRaisesNoDoubt(t *testing.T) { // L6
	cfg := settings(t)
	c := start(t, cfg)
	newJobUser(t, c).enroll(nil, "n1")
	require.NoError(t, register(t.Context(), c.store, member{Hostname: cfg.Name})) // as an older version does
	stop(t, c)

	r := flowRig{t: t, c: startAfterADay(t, cfg)}
	r.want(http.StatusOK, "GET", "x/doubt", "", `"open":false`)
	stop(t, r.c)
	r.c = startAfterADay(t, cfg)
	r.want(http.StatusOK, "GET", "x/doubt", "", `"open":true`, `"kind":"downtime"`)
}

// After an hour's downtime the folder shows nothing. m0 and m1 wait for their agents, and m1 has lost its power. m2 is available, and runs.
func TestAnUnconfirmedStartLooksBeforeItCommands(t *testing.T) { // L6
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := flowRig{t: t, bmcs: simulated(t, 3)} // no agent ever comes
		r.url, r.sum = image(t)
		cfg := settings(t)
		cfg.IPMI.MinCommandInterval, cfg.Policy.AutomatedClean, cfg.SyncInterval = 10*time.Millisecond, false, 1000*time.Hour
		cfg.Boot.Listen, cfg.Direct.Kernel, cfg.Direct.Ramdisk, cfg.Policy.BootRetry = "127.0.0.1:0", r.url, r.url, time.Hour
		r.c = start(t, cfg)
		r.move(r.available(0, "direct"), "active", "", "wait call-back")
		r.move(r.available(1, "direct"), "active", "", "wait call-back")
		r.available(2, "direct")
		stop(t, r.c)
		r.bmcs.BMC(1).SetPower(false)
		r.bmcs.BMC(2).SetPower(true)
		switched := func(i int) int {
			return len(slices.DeleteFunc(r.bmcs.BMC(i).Commands(), func(c sim.Command) bool { return !strings.HasPrefix(c.Name, "chassis control") }))
		}
		before := []int{switched(0), switched(1), switched(2)}

		require.NoError(t, datadir.Folder(cfg.DataDir).NoteRun(time.Now().Add(-time.Hour), 0))
		cfg.Policy.BootRetry = time.Second
		r.c = start(t, cfg)
		testwait.Until(t, "the deadlines to pass", func() bool {
			r.c.fleet.Reconcile()
			return switched(1) > before[1] && field(r.want(http.StatusOK, "GET", "nodes/m0", ""), "provision_state") == "deploy hold"
		})
		r.settles("m0", "deploy hold", "it runs, and no agent answers", `"maintenance":true`)
		r.want(http.StatusOK, "GET", "x/doubt", "", `"open":false`)

		r.move("m2", "active", "", "deploy failed", "although it was left switched off", `"maintenance":true`)
		testwait.Until(t, "doubt", func() bool { return strings.Contains(r.want(http.StatusOK, "GET", "x/doubt", ""), `"kind":"boot"`) })
		assert.Equal(t, []int{before[0], before[2]}, []int{switched(0), switched(2)})
	})
}

func TestDoubtShowsInTheStatusAndTheMetrics(t *testing.T) {
	cfg := settings(t)
	c := start(t, cfg)
	newJobUser(t, c).enroll(nil, "n1")
	stop(t, c)

	r := flowRig{t: t, c: startAfterADay(t, cfg)}
	r.want(http.StatusOK, "GET", "x/cluster", "", "ferrite doubt show")
	_, page := get(t, r.c.apiURL+"/metrics")
	assert.Contains(t, page, "\nconductor_doubt 1\n")
	r.want(http.StatusOK, "DELETE", "x/doubt", "")
	assert.NotContains(t, r.want(http.StatusOK, "GET", "x/cluster", ""), "doubt")
	_, page = get(t, r.c.apiURL+"/metrics")
	assert.Contains(t, page, "\nconductor_doubt 0\n")
}
