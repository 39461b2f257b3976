// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestPatchOfAListIsJudgedByItsResult(t *testing.T) {
	w, _ := withChassis(t)
	w.want(201, "POST", "/v1/runbooks", `{"name":"b",`+someSteps+`}`)
	const remove, add = `{"op":"remove","path":"/steps/0"}`, `{"op":"add","path":"/steps/0","value":{"interface":"raid","step":"new","args":{},"order":1}}`
	w.want(400, "PATCH", "/v1/runbooks/b", "["+remove+","+add+","+remove+"]")
	a := w.want(200, "PATCH", "/v1/runbooks/b", "["+remove+","+add+"]")
	assert.Len(t, a.list("steps"), 1)
	assert.Contains(t, a.text, `"new"`)
}

func TestPatchInsidePortgroupPropertiesNeedsNoVersion(t *testing.T) {
	w := newWorld(t)
	w.want(201, "POST", "/v1/portgroups", `{"name":"g","node_uuid":"`+w.create(`{"driver":"fake-hardware"}`)+`"}`)
	w.at("1.23").want(406, "PATCH", "/v1/portgroups/g", setField("properties", `{"a":"b"}`))
	w.at("1.23").want(200, "PATCH", "/v1/portgroups/g", setField("properties/a", `"b"`))
	assert.Equal(t, map[string]any{"a": "b"}, w.at("1.23").want(200, "GET", "/v1/portgroups/g", "").get("properties"))
}
