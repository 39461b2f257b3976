// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim"
	"ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// baselineSite manages these machines by Redfish as m0, m1 and so on.
func baselineSite(t *testing.T, readEvery time.Duration, machines ...sim.Hardware) (*Conductor, jobUser, *redfish.Server) {
	t.Helper()
	slow.Test(t, "it waits for real conductors")
	cfg := settings(t)
	cfg.Redfish.Pause, cfg.Redfish.PollInterval, cfg.BaselineInterval = 20*time.Millisecond, 0, readEvery
	c := start(t, cfg)
	fleet := simtest.Fleet(t, func(c *sim.Config) {
		c.BMCs, c.Hardware = len(machines), func(i int) sim.Hardware { return machines[i] }
	})
	u, bmcs := newJobUser(t, c), simtest.Redfish(t, fleet, "hpe")
	for i := range machines {
		_, err := u.CreateNode(t.Context(), client.NewNode{Name: fmt.Sprint("m", i), Driver: "redfish", DriverInfo: bmcs.DriverInfo(i), Fields: map[string]any{"deploy_interface": "fake"}})
		require.NoError(t, err)
	}
	require.NotContains(t, u.run("*", "provision", "manage"), "failed")
	return c, u, bmcs
}

func modelWith(model, bios string) sim.Hardware {
	return sim.Hardware{Vendor: "Acme", Model: model, BIOS: bios, BMC: "7.10"}
}

func TestABaselineJobKeepsItsContentAndBeginsWithOneMachine(t *testing.T) { // J8
	onFakeClock(t, func(t *testing.T) {
		_, u, bmcs := baselineSite(t, 0, modelWith("C100", "2.0"), modelWith("C100", "1.0"), modelWith("C100", "1.0"), modelWith("C100", "1.5"), modelWith("G400", "1.0"))
		ctx := t.Context()
		images := newServer(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "a") }))
		defer images.Close()
		add := func(selector, checksum string) {
			bios := client.BaselineComponent{Component: "bios", Version: "2.0", AlsoAccept: []string{"1.5"}, URL: images.URL + "/bios-2.0.bin", Checksum: checksum}
			b := client.Baseline{Name: "a", Selector: selector, Firmware: []client.BaselineComponent{bios}, BIOS: map[string]string{"LogicalProc": "Enabled"}}
			require.NoError(t, u.AddBaseline(ctx, b, true))
		}
		apply := func(args map[string]any, o client.JobOptions) (*client.Job, error) {
			return u.CreateJob(ctx, client.JobRequest{Selector: "*", Verb: "baseline", Target: "a", Args: args, JobOptions: o})
		}
		const sum = "0cc175b9c0f1b6a831c399e269772661"
		bmcs.BMC(2).SetBIOS("LogicalProc", "Disabled")
		require.NoError(t, u.RefreshHardware(ctx, "m2"))
		require.Equal(t, "m1:succeeded", u.run("m1", "provision", "provide"))

		add("*", sum)
		assert.Equal(t, "m1 m2 m4", u.selected("drift=different"))
		_, err := apply(nil, client.JobOptions{})
		require.ErrorContains(t, err, "different models")
		add("m0,m4", sum)
		_, err = apply(nil, client.JobOptions{})
		require.ErrorContains(t, err, "different models", "only the machine of the wrong model differs")
		add("model=C100 !m01", sum)
		_, err = apply(nil, client.JobOptions{})
		require.ErrorContains(t, err, `excludes "m01", but there is no such node`)
		add("model=C100", sum)
		assert.Equal(t, "m4", u.selected(`baseline=""`))
		_, err = apply(map[string]any{"digest": "earlier"}, client.JobOptions{})
		require.ErrorContains(t, err, "has been replaced")
		assert.Contains(t, strings.Join(u.plan("*", "baseline", "a", nil).Warnings, " "), "begins with m2")

		assert.Equal(t, "m2:succeeded m1:succeeded", u.results(apply(nil, client.JobOptions{DryRun: true})))
		assert.Equal(t, "m1 m2", u.selected("drift=different"))

		job, err := apply(nil, client.JobOptions{WaveSize: 10})
		require.NoError(t, err)
		assert.Equal(t, "baseline a 2", fmt.Sprint(job.Verb, " ", job.Target, " ", job.Waves))
		add("model=C100", strings.Repeat("0", 32))
		assert.Equal(t, "m2:succeeded m1:succeeded", u.results(job, nil))
		assert.Equal(t, "m0 m1 m2 m3", u.selected("drift=equal"))
		assert.Equal(t, "m1", u.selected("state=available"))
		assert.Equal(t, "m3", u.selected("firmware.bios=1.5"))
		_, err = apply(nil, client.JobOptions{})
		require.ErrorContains(t, err, "nothing to change")

		require.Equal(t, "m3:succeeded", u.run("m3", "provision", "adopt"))
		require.Equal(t, "m3:succeeded", u.run("m3", "power", "power on"))
		require.NoError(t, u.AddBaseline(ctx, client.Baseline{Name: "a", Selector: "m3", BIOS: map[string]string{"QuietBoot": "false"}}, true))
		assert.Equal(t, 1, u.plan("*", "baseline", "a", nil).Running, "a setting alone reboots the machine")
		_, err = apply(nil, client.JobOptions{})
		require.ErrorContains(t, err, "m3: active")

		bad := client.BaselineComponent{Component: "bios", Version: "3.0", URL: images.URL + "/bios-3.0.bin", Checksum: strings.Repeat("0", 32)}
		require.NoError(t, u.AddBaseline(ctx, client.Baseline{Name: "a", Selector: "m0,m3", Firmware: []client.BaselineComponent{bad}}, true))
		job, err = apply(nil, client.JobOptions{WaveSize: 10, MaxFailures: new(10), ConfirmActive: true})
		assert.Equal(t, "m0:failed m3:skipped", u.results(job, err))
		_, err = u.RetryJob(ctx, job.UUID, client.JobOptions{})
		require.ErrorContains(t, err, "m3: active", "the unchanged baseline gets as far as the nodes")
		add("m0,m3", sum)
		_, err = u.RetryJob(ctx, job.UUID, client.JobOptions{ConfirmActive: true})
		require.ErrorContains(t, err, "has been replaced")
	})
}

func TestABaselineJobLooksAgainBeforeItFlashes(t *testing.T) { // J8
	onFakeClock(t, func(t *testing.T) {
		c100 := modelWith("C100", "1.0")
		_, u, bmcs := baselineSite(t, 0, c100, c100, c100, c100, modelWith("G400", "1.0"))
		ctx, asked := t.Context(), make(chan struct{})
		images := newServer(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			<-asked
			fmt.Fprint(w, "a")
		}))
		defer images.Close()
		bios := client.BaselineComponent{Component: "bios", Version: "2.0", AlsoAccept: []string{"3.0"}, URL: images.URL + "/bios-2.0.bin", Checksum: "0cc175b9c0f1b6a831c399e269772661"}
		require.NoError(t, u.AddBaseline(ctx, client.Baseline{Name: "a", Selector: "model=C100 extra.pin!=yes", Firmware: []client.BaselineComponent{bios}}, false))
		require.NoError(t, u.Delete(ctx, "m4"))
		bmcs.BMC(1).SetBIOSVersion("3.0")
		_, err := u.Patch(ctx, "m2", client.Op{Op: "replace", Path: "/driver_info", Value: bmcs.DriverInfo(4)})
		require.NoError(t, err)

		job, err := u.CreateJob(ctx, client.JobRequest{Selector: "*", Verb: "baseline", Target: "a", JobOptions: client.JobOptions{MaxFailures: new(10)}})
		require.NoError(t, err)
		_, err = u.Patch(ctx, "m3", client.Op{Op: "add", Path: "/extra/pin", Value: "yes"})
		close(asked)
		require.NoError(t, err)
		assert.Equal(t, "m0:succeeded m1:succeeded m2:failed m3:failed:412", u.results(job, nil))
		assert.Equal(t, "m1", u.selected("firmware.bios=3.0"), "it got an accepted version after its reading")
		assert.Equal(t, "m2 m3", u.selected("firmware.bios=1.0"), "one has been replaced by another model, and one has left the baseline")
	})
}

func TestDriftIsFoundWithoutARequestAndWithoutCommitsForUnchangedNodes(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		c, u, bmcs := baselineSite(t, time.Second, modelWith("C100", "2.0"), modelWith("C100", "2.0"))
		captured, err := u.CaptureBaseline(t.Context(), "m0")
		require.NoError(t, err)
		b := captured.Baseline
		b.Name = "a"
		delete(b.BIOS, "PowerOnDelay")
		require.NoError(t, u.AddBaseline(t.Context(), b, false))
		assert.Equal(t, "m0 m1", u.selected("drift=equal"))

		m0, err := u.GetNode(t.Context(), "m0")
		require.NoError(t, err)
		before, _ := c.store.Node(m0.UUID)
		bmcs.BMC(0).SetBIOS("PowerOnDelay", 5.0)
		bmcs.BMC(1).SetBIOS("LogicalProc", "Disabled")
		testwait.Until(t, "the drift", func() bool { return u.selected("drift=different") == "m1" && c.baselines.rounds.Unchanged.Load() >= 2 })
		after, _ := c.store.Node(m0.UUID)
		assert.Equal(t, before.Rev, after.Rev)
		assert.Equal(t, uint64(1), c.baselines.rounds.Changed.Load())
		assert.Equal(t, "m0 m1", u.selected("state=manageable"), "nothing is applied")
	})
}
