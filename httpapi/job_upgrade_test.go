// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/persistence/clusterversion"
)

// unfinishedUpgrade is a cluster that may still have members of the previous release.
type unfinishedUpgrade struct{}

func (unfinishedUpgrade) Has(f clusterversion.Feature) bool { return clusterversion.Floor.Has(f) }

func (unfinishedUpgrade) Require(_ context.Context, f clusterversion.Feature) error {
	return &node.Error{Kind: node.Conflict, Text: f.Name}
}

func TestAJobMayBreakAnUpdateOnlyAfterTheUpgrade(t *testing.T) { // L1
	w := newWorld(t, withJobs, func(c *httpapi.Config) { c.Versions = unfinishedUpgrade{} })
	w.seed()
	w.want(409, "POST", "/v1/x/bulk", `{"selector":"*","verb":"power","target":"power off","args":{"allow_broken_update":true}}`)
	w.want(202, "POST", "/v1/x/bulk", `{"selector":"*","verb":"power","target":"power off"}`)
}

func TestWavesWaitOnlyAfterTheUpgrade(t *testing.T) { // L1
	w := newWorld(t, withJobs, func(c *httpapi.Config) { c.Versions = unfinishedUpgrade{} })
	w.seed()
	w.want(409, "POST", "/v1/x/bulk", `{"selector":"*","verb":"power","target":"power off","wave_check":"after"}`)
}

func TestOnlyFerritesRouteEndsOneReason(t *testing.T) { // G3
	const path = "/v1/nodes/" + sampleNode
	w := newWorld(t)
	w.seed()
	w.want(202, "PUT", path+"/maintenance", `{"reason":"DIMM"}`)
	w.want(202, "PUT", path+"/maintenance", `{"reason":"switch"}`, "Ferrite-Batch: 1")

	w.want(202, "POST", "/v1/x/nodes/"+sampleNode+"/maintenance/end", `{"reason":"switch"}`)
	assert.Equal(t, "DIMM", w.want(200, "GET", path, "").get("maintenance_reason"))

	w.want(202, "DELETE", path+"/maintenance", `{"reason":"switch"}`)
	assert.Equal(t, false, w.want(200, "GET", path, "").get("maintenance"), "Ironic's route ignores the body")
}

func TestAStopNeedsTheUpgrade(t *testing.T) { // L1, P15
	w := newWorld(t, withJobs, func(c *httpapi.Config) { c.Versions = unfinishedUpgrade{} })
	w.seed()
	w.want(409, "POST", "/v1/x/bulk", `{"selector":"*","verb":"power","target":"power off","args":{"keep_off":"heat"}}`)
	w.want(409, "PUT", "/v1/nodes/"+sampleNode+"/states/power", `{"target":"soft power off","force_after":60}`)
}
