// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"strings"
	"testing"
)

// Minor behaviors that clients and Ironic's own tests depend on.
func TestSmallThingsAreAsInIronic(t *testing.T) {
	w := newWorld(t)
	w.seed()
	port := func(link string) string {
		return `{"node_uuid":"` + sampleNode + `","address":"02:00:00:00:07:01","local_link_connection":` + link + `}`
	}
	for _, c := range []struct {
		method, path, minor, body string
		status                    int
		text                      string
	}{
		{"GET", "//v1", "1.115", "", 200, "media_types"},
		{"GET", "//v1/nodes/rack7-u12", "1.115", "", 200, sampleNode},
		{"GET", "/v1/nodes.json", "1.90", "", 200, sampleNode},
		{"GET", "/v1/nodes.json", "1.91", "", 404, ""},
		{"GET", "/v1/ports?node=rack7-u12&node_uuid=" + sampleNode, "1.115", "", 200, "ports"},
		{"GET", "/v1/ports?node=rack7-u12&shard=x", "1.115", "", 403, "Only one of node, portgroup, shard"},
		{"GET", "/v1/conductors?sort_key=alive", "1.115", "", 400, "invalid field for sorting"},
		{"GET", "/v1/nodes?limit=1&limit=2", "1.115", "", 400, "given 2 times"},
		{"PUT", "/v1/nodes/rack7-u12/states/provision", "1.115", `{"target":"clean","clean_steps":[]}`, 400, "at least one step"},
		{"POST", "/v1/ports", "1.115", port(`{"port_id":"1"}`), 400, "'switch_id' is a required property"},
		{"POST", "/v1/ports", "1.115", port(`{"switch_id":"0a:1b:2c:3d:4e:5f"}`), 400, "'port_id' is a required property"},
		{"POST", "/v1/ports", "1.115", port(`{"network_type":"unmanaged"}`), 201, "unmanaged"},
	} {
		if a := w.at(c.minor).want(c.status, c.method, c.path, c.body); !strings.Contains(a.text, c.text) {
			t.Errorf("%s %s at %s: %s; wanted %q", c.method, c.path, c.minor, a.text, c.text)
		}
	}
}
