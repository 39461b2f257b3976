// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"ferrite/node"
)

func TestMissingSourceHidesItsSignature(t *testing.T) {
	empty := httptest.NewServer(http.NotFoundHandler())
	defer empty.Close()
	err := new(sources).find(t.Context(), node.File{Key: "image_source", Value: empty.URL + "/a.raw?sig=SECRET"})
	if err == nil || !strings.Contains(err.Error(), "/a.raw?****** says 404") {
		t.Errorf("error = %v", err)
	}
}
