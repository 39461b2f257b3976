// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import "testing"

// A sub-resource responds the same whether the node precedes or follows it. Ironic's own API tests use the second form.
func TestTheNodeMayStandBehindItsPart(t *testing.T) {
	w := newWorld(t)
	w.seed()
	for _, part := range []string{
		"states", "states/console", "validate", "management/boot_device", "management/boot_device/supported", "vendor_passthru/methods",
	} {
		for _, id := range []string{sampleNode, "rack7-u12"} {
			want := w.want(200, "GET", "/v1/nodes/"+id+"/"+part, "")
			if got := w.want(200, "GET", "/v1/nodes/"+part+"/"+id, ""); got.text != want.text {
				t.Errorf("%s behind %s is answered %s, wanted %s", id, part, got.text, want.text)
			}
		}
	}
	w.want(202, "PUT", "/v1/nodes/states/power/rack7-u12", `{"target":"power on"}`)
	w.want(202, "PUT", "/v1/nodes/maintenance/rack7-u12", "")
	w.want(405, "PUT", "/v1/nodes/states/rack7-u12", "")
	w.want(404, "GET", "/v1/nodes/states/console/rack9", "")
	w.want(404, "GET", "/v1/nodes/states/console", "")
	w.want(404, "GET", "/v1/nodes/ports/rack7-u12", "")
}
