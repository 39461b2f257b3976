// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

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
