// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi"
	"ferrite/internal/clusterversion"
	"ferrite/node"
)

// unfinishedUpgrade is a cluster that may still have members of the previous release.
type unfinishedUpgrade struct{}

func (unfinishedUpgrade) Has(f clusterversion.Feature) bool { return clusterversion.V5.Has(f) }

func (unfinishedUpgrade) Require(_ context.Context, f clusterversion.Feature) error {
	return &node.Error{Kind: node.Conflict, Text: f.Name}
}

func TestOneOfSeveralReasonsEndsOnlyAfterTheUpgrade(t *testing.T) { // G3, L1
	const path = "/v1/nodes/" + sampleNode + "/maintenance"
	w := newWorld(t, func(c *httpapi.Config) { c.Versions = unfinishedUpgrade{} })
	w.seed()
	begin := func(reason string) { w.want(202, "PUT", path, `{"reason":"`+reason+`"}`, "Ferrite-Batch: 1") }
	end := func() int {
		return w.do("DELETE", path, "", "Ferrite-Batch: 1", "Ferrite-Selected-By: maintenance_reason=switch").StatusCode
	}

	w.want(202, "DELETE", path, "")
	begin("switch")
	assert.Equal(t, 202, end(), "an older conductor ends the only reason just as well")

	begin("DIMM")
	begin("switch")
	assert.Equal(t, 409, end())
	assert.Equal(t, "DIMM; switch", w.want(200, "GET", "/v1/nodes/"+sampleNode, "").get("maintenance_reason"))
}
