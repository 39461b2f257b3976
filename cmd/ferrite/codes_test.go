// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/testkit/slow"
)

func TestAFailedCommandPrintsItsCode(t *testing.T) {
	slow.Costly(t)
	api, _ := conductorWithNodes(t, 2)
	succeeds(t, "node provision manage n2 --wait")
	succeeds(t, "node provision adopt n2 --wait --yes")

	for _, way := range []string{"", "--wave-size 1"} {
		_, out, _ := ferrite(strings.Fields("node provision provide n1 -o json " + way)...)
		assert.Contains(t, out, `"code": "wrong_state"`, way)
	}

	for line, want := range map[string]string{
		"node power on n1 --fanout 0":                        "usage",
		"node power on --select x*":                          "no_match",
		"node provision undeploy n2 --yes --expect-in-use 0": "in_use_exceeded",
		"node show n3":                                       "not_found",
		"node list --fields serail":                          "unknown_field",
		"node deploy n1 --image none":                        "unknown_image",
		"allocation create a --resource-class none":          "no_free_machine",
	} {
		exit, out, errOut := ferrite(strings.Fields(line + " -o json")...)
		assert.NotZero(t, exit, line)
		assert.Empty(t, out, line)
		assert.Regexp(t, `\n\{"code":"`+want+`","error":".+","retry":"no"\}\n$`, errOut, line)
	}

	q := client.JobRequest{Selector: "n1", Verb: "maintenance", Target: "on"}
	job, err := api.CreateJob(t.Context(), q)
	require.NoError(t, err)
	q.UUID = job.UUID
	_, err = api.CreateJob(t.Context(), q)
	assert.Equal(t, "job_exists", client.CodeOf(err))
}
