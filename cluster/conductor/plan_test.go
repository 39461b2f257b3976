// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
)

// plan returns the plan of a request.
func (u jobUser) plan(selector, verb, target string, args map[string]any) *client.Plan {
	u.t.Helper()
	p, err := u.Plan(u.t.Context(), client.JobRequest{Selector: selector, Verb: verb, Target: target, Args: args})
	require.NoError(u.t, err)
	return p
}

func totals(p *client.Plan) string {
	return fmt.Sprintf("nodes %d, refused %d, in use %d, lost %d, running %d, destroys %t", p.Nodes, p.Refused, p.InUse, p.Lost, p.Running, p.DestroysData)
}

func TestPlanCountsMachinesInUse(t *testing.T) {
	u, ctx := newJobUser(t, start(t, settings(t))), t.Context()
	u.enroll(nil, "n1", "n2", "n3")
	for _, verb := range []string{"manage", "provide", "active"} {
		u.run("n[1-3]", "provision", verb)
	}
	u.run("n[1-2]", "power", "power on")
	u.run("n3", "power", "power off")

	off := u.plan("n[1-4]", "power", "power off", nil)
	assert.Equal(t, "nodes 4, refused 1, in use 2, lost 0, running 2, destroys false", totals(off))
	assert.Equal(t, "n[1-2]", off.Groups[0].Nodes)
	assert.Equal(t, "nodes 3, refused 0, in use 0, lost 0, running 0, destroys false", totals(u.plan("*", "power", "power on", nil)))

	undeploy := u.plan("*", "provision", "undeploy", nil)
	assert.Equal(t, "nodes 3, refused 0, in use 3, lost 3, running 0, destroys true", totals(undeploy), "fake-hardware switches nothing")
	job, err := u.CreateJob(ctx, client.JobRequest{Selector: "*", Verb: "provision", Target: "undeploy", JobOptions: client.JobOptions{DryRun: true}})
	u.results(job, err)
	dry, err := u.JobPlan(ctx, job.UUID)
	require.NoError(t, err)
	assert.Equal(t, "The request affects 3 machines. 3 of them are in use.", undeploy.Text.Summary)
	assert.Equal(t, "n[1-3] (3 nodes) are in use. Its instance will be removed.", undeploy.Text.Losses[0].Sentence)
	for k, l := range dry.Text.Losses {
		assert.NotContains(t, l.Sentence, "will")
		dry.Text.Losses[k].Sentence = strings.ReplaceAll(l.Sentence, "would", "will")
	}
	assert.Equal(t, undeploy, dry)
	assert.Equal(t, "n1 n2 n3", u.selected("state=active"))
}
