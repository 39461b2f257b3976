// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi/internal/jobs"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hardware"
)

func TestOpenAPIDescribesAllThatAJobTakes(t *testing.T) {
	members := func(s any) openapi.Schema { return s.(openapi.Schema)["properties"].(openapi.Schema) }
	names := func(s any) []string { return slices.Collect(maps.Keys(members(s))) }

	args := map[string]any{}
	for _, job := range newJobSchema()["anyOf"].([]openapi.Schema) {
		verb := members(job)["verb"].(openapi.Schema)["enum"].([]string)[0]
		args[verb] = members(job)["args"]
		assert.ElementsMatch(t, slices.Concat(jobs.Verbs[verb].Keys, jobs.Options, []string{"selector", "verb"}), names(job))
	}

	assert.Len(t, args, len(jobs.Verbs))
	assert.ElementsMatch(t, hardware.UpdateArgs, names(args[inventory.JobFirmware]))
	assert.Subset(t, names(args[inventory.JobProvision]), ops.ProvisionArgs)
}
