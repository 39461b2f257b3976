// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/cluster/conductor"
	"ferrite/internal/testkit/slow"
)

// conductorWithNodes starts a conductor with the fake nodes n1, n2 ... and points the commands at it.
func conductorWithNodes(t *testing.T, nodes int, changes ...func(*conductor.Config)) (api *client.Client, address string) {
	t.Helper()
	cfg := conductor.Defaults()
	cfg.DataDir, cfg.APIListen, cfg.NATSListen, cfg.Logger, cfg.ServeOn = t.TempDir(), "127.0.0.1:0", "", slog.New(slog.DiscardHandler), 0
	for _, change := range changes {
		change(&cfg)
	}
	c, err := conductor.Start(t.Context(), cfg)
	require.NoError(t, err)
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		_ = c.Shutdown(ctx)
	})
	t.Setenv("FERRITE_API", c.APIURL())
	api = client.New(c.APIURL())
	for i := range nodes {
		_, err := api.CreateNode(t.Context(), client.NewNode{Name: fmt.Sprint("n", i+1), Driver: "fake-hardware"})
		require.NoError(t, err)
	}
	return api, c.APIURL()
}

// withoutJobs is a proxy that answers the routes of jobs with a status.
func withoutJobs(t *testing.T, address string, status int) string {
	t.Helper()
	noKeys := without(t, address, "/v1", http.StatusNotFound) // or a 502 would be repeated for 20 s
	return without(t, noKeys, "/v1/x/bulk", status)
}

// transcript runs a command and returns its exit code and both outputs.
func transcript(line string) string {
	code, out, errOut := ferrite(strings.Fields(line)...)
	return fmt.Sprintf("%d\n%s%s", code, out, errOut)
}

func TestJobsPrintWhatSingleRequestsPrint(t *testing.T) {
	slow.Costly(t)
	api, address := conductorWithNodes(t, 52)
	noJobs := " --api " + withoutJobs(t, address, http.StatusForbidden)
	lines := []string{"power on n[1-52] --wait", "power off n[3-54],n1 --wait -o json", "provision provide n[1-53]", "maintenance on n[1-52] --reason fan", "power on n[1-52]"}
	for _, line := range lines {
		single := transcript("node " + line + " --yes" + noJobs)
		if strings.HasPrefix(line, "power off") { // the warning names the machines that run
			transcript("node " + lines[0] + " --yes" + noJobs)
		}
		assert.Equal(t, single, transcript("node "+line+" --yes"))
	}
	jobs, err := api.ListJobs(t.Context())
	require.NoError(t, err)
	assert.Len(t, jobs, len(lines))

	assert.Regexp(t, "^1\nwarning: n1: .*fan.*\n.*403", transcript("node maintenance off n1 --dry-run"+noJobs))
	assert.Regexp(t, "^1\n.*may have started", transcript("node maintenance off n[1-52] --yes --api "+withoutJobs(t, address, http.StatusBadGateway)))
	assert.Regexp(t, "^2\n.*add --yes", transcript("node maintenance off --select n*"))
	assert.Equal(t, "0\nwould be accepted: n[1-52]\n", transcript("node maintenance off --select maintenance=true --dry-run"))
	assert.Contains(t, transcript("job list -o json"), ` maintenance=true"`) // J5
	assert.Regexp(t, `^1\n.*excludes "n222"`, transcript("node maintenance off --select !n222 --yes"))
	assert.Contains(t, transcript("node list --fold --select maintenance=true"), "n[1-52]")
}

func TestJobCommands(t *testing.T) {
	conductorWithNodes(t, 4)
	assert.Equal(t, "0\nmanageable: n[1,3-4]\n", transcript("node provision manage n[1-4] --select !n2 --wait"))
	id := strings.Fields(transcript("node provision provide n[1-4] --wave-size 2 --max-failures 0 --detach"))[1]
	assert.Regexp(t, `(?s)^1\n.*wave 1 of 2.*1 failed \(.*\): n2\n2 skipped: n\[3-4\]\n1 succeeded: n1\n`, transcript("job show --wait "+id))
	assert.Regexp(t, id+` .* provision provide +failed`, transcript("job list --state failed"))
	transcript("node provision manage n2 --wait")
	assert.Regexp(t, `(?s)^0\n.*3 succeeded: n\[2-4\]`, transcript("job retry --wait "+id))
	assert.Regexp(t, `(?s)make it available, job `+id+`.*cleaning → available`, transcript("node timeline n1 --since 1h"))

	id = strings.Fields(transcript("node power on n[1-4] --wave-size 1 --interval 1h --detach"))[1]
	assert.Regexp(t, `(?s)^0\n.*state +canceled.* skipped: n\[[12]-4\]`, transcript("job cancel "+id))
	assert.Regexp(t, `^1\n.*Job nope could not be found`, transcript("job show nope"))
}

func TestOnlyAJobThatWaitsShowsSuccess(t *testing.T) {
	slow.Costly(t)
	api, _ := conductorWithNodes(t, 1)
	id := strings.Fields(succeeds(t, "node provision manage n1 --detach"))[1]
	assert.Contains(t, succeeds(t, "job show --wait "+id), "1 succeeded: n1")
	job, err := api.GetJob(t.Context(), id)
	require.NoError(t, err)
	assert.True(t, *job.Wait)
	assert.Zero(t, job.Timeout)

	hasty := map[string]any{"selector": "n1", "verb": "power", "target": "power on", "wait": false}
	require.NoError(t, api.Do(t.Context(), http.MethodPost, "/v1/x/bulk", hasty, job))
	assert.Regexp(t, "(?s)state +accepted\n.*1 accepted: n1", succeeds(t, "job show --wait "+job.UUID))
	assert.Contains(t, succeeds(t, "job list"), "accepted")
	assert.NotContains(t, succeeds(t, "job show -o json "+job.UUID), "accepted")
}
