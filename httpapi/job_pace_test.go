// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
)

func TestAJobWithoutAPaceGetsTheDefault(t *testing.T) { // J9
	var jobs httpapi.Jobs
	w := newWorld(t, withJobs, func(c *httpapi.Config) { jobs = c.Jobs })
	w.seed()
	w.want(202, "POST", "/v1/x/bulk", `{"selector":"*","verb":"power","target":"soft power off"}`)
	require.Len(t, jobs.List(), 1)
	assert.True(t, jobs.List()[0].Spec.DefaultPace)
	assert.Equal(t, 64, jobs.List()[0].Spec.Concurrency)
}

func TestALimitOnFailuresSetsNoPace(t *testing.T) { // J9
	var jobs httpapi.Jobs
	w := newWorld(t, withJobs, func(c *httpapi.Config) { jobs = c.Jobs })
	w.seed()
	w.want(202, "POST", "/v1/x/bulk", `{"selector":"*","verb":"power","target":"power off","max_failures":5}`)
	assert.True(t, jobs.List()[0].Spec.DefaultPace)
}
