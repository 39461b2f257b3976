// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/conductor/internal/rabbit"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/notify"
	"ferrite/persistence"
)

func scraped(collect func(scrape)) string {
	registry := prometheus.NewRegistry()
	registry.MustRegister(prometheus.CollectorFunc(func(ch chan<- prometheus.Metric) { collect(ch) }))
	return assert.HTTPBody(promhttp.HandlerFor(registry, promhttp.HandlerOpts{}).ServeHTTP, http.MethodGet, "/", nil)
}

// nodeInEachState has one node in each of some states, since the zero time.
type nodeInEachState struct {
	persistence.Store
	states []node.State
}

func (s nodeInEachState) Nodes(_ *node.Node, each func(*node.Node) bool) {
	for _, state := range s.states {
		each(&node.Node{ProvisionState: state})
	}
}

func TestOnlyAStateThatEndsByItselfIsStuck(t *testing.T) {
	store := nodeInEachState{states: []node.State{
		node.Active, node.DeployFailed, node.CleanHold, node.CleanWait, node.WaitCallBack,
	}}
	for age, want := range map[time.Duration][]string{
		2 * time.Hour:  nil,
		4 * time.Hour:  {`"wait call-back"} 1`},
		49 * time.Hour: {`"clean wait"} 1`, `"wait call-back"} 1`},
	} {
		text := scraped(func(out scrape) { nodeMetrics(out, store, time.Time{}.Add(age)) })
		assert.Equal(t, want, regexp.MustCompile(`".*"} [^0]`).FindAllString(text, -1), age)
	}
}

func TestARetriedJobOrADryRunIsNotTheLastFailure(t *testing.T) {
	text := scraped(func(out scrape) {
		jobMetrics(out, []*inventory.Job{
			{State: inventory.JobFailed, FinishedAt: time.Unix(10, 0)},
			{State: inventory.JobFailed, FinishedAt: time.Unix(20, 0), RetriedBy: "another"},
			{State: inventory.JobFailed, FinishedAt: time.Unix(30, 0), Spec: inventory.JobSpec{DryRun: true}},
			{State: inventory.JobSucceeded, FinishedAt: time.Unix(40, 0)},
		})
	})
	assert.Contains(t, text, "conductor_job_failure_last_time_seconds 10\n")
	assert.Contains(t, text, `conductor_jobs{state="failed"} 2`)
}

func TestMetricsAndNotificationsShowTheWork(t *testing.T) {
	cfg := settings(t)
	cfg.NotificationLevel = "info"
	c := start(t, cfg)
	user := newJobUser(t, c)
	user.enroll(nil, "n1")
	user.run("n1", "maintenance", "on")
	user.run("n1", "provision", "active")
	get(t, c.APIURL()+"/v1/nodes/nonesuch")
	get(t, c.APIURL()+"/v1/nonesuch")

	_, text := get(t, c.APIURL()+"/metrics")
	assert.NotContains(t, text, "nonesuch")
	assert.Subset(t, strings.Split(text, "\n"), []string{
		`conductor_nodes_maintenance{fault="none"} 1`,
		`conductor_jobs{state="failed"} 1`,
		`conductor_api_request_seconds_count{route="POST /v1/x/bulk",status="202"} 2`,
		`conductor_api_request_seconds_count{route="GET /v1/nodes/{node}",status="404"} 1`,
		`conductor_api_request_seconds_count{route="none",status="404"} 1`,
	})

	var ends []any
	_, text = get(t, c.APIURL()+"/v1/x/notifications?subject=*.*.ferrite.job.end")
	for line := range strings.Lines(text) {
		var event struct {
			Subject, Node string
			Body          json.RawMessage
		}
		require.NoError(t, json.Unmarshal([]byte(line), &event))
		assert.Empty(t, event.Node)
		assert.False(t, rabbit.Takes(event.Subject))

		heard, err := notify.Read(event.Subject, event.Body)
		require.NoError(t, err)
		ends = append(ends, heard.Priority, heard.Data["state"])
	}
	assert.Equal(t, []any{"INFO", "succeeded", "ERROR", "failed"}, ends)
}

func BenchmarkTimingAnAnswer(b *testing.B) {
	answers := newAPIAnswers()
	b.ReportAllocs()
	for b.Loop() {
		answers.observe("GET /v1/nodes/{node}", http.StatusOK, time.Millisecond)
	}
}
