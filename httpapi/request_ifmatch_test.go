// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import "testing"

func TestEmptyIfMatchWritesNothing(t *testing.T) {
	w := newWorld(t)
	path := "/v1/nodes/" + w.create(`{"driver":"fake-hardware"}`)
	w.want(412, "PATCH", path, `[{"op":"add","path":"/extra/k","value":1}]`, "If-Match: ")
	w.want(412, "DELETE", path, "", "If-Match: ")
	w.want(200, "GET", path, "", "If-Match: ")
}
