// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package resource

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestARefusalNamesWholeWords(t *testing.T) {
	for status, want := range map[int]bool{400: true, 405: true, 401: false, 409: false, 500: false, 503: false} {
		r, definite := Refused(NewError("PATCH", "/", status, []byte("#/MediaTypes is unknown."), ""))
		assert.Equal(t, want, definite, status)
		assert.Equal(t, want, r.Names("Image", "MediaTypes"), status)
		assert.False(t, r.Names("MediaType"))
	}
}

func TestANamedPathStaysBelowItsSystem(t *testing.T) {
	for named, want := range map[string]string{
		"(/Systems/1/SD)":            "/Systems/1/SD",
		"/Systems/1/SD.":             "/Systems/1/SD",
		"/Systems/1":                 "",
		"/Systems/10/SD":             "",
		"/Systems/1/../2":            "",
		"/Systems/1/%2e%2e":          "",
		"/Systems/1/Bios/SD":         "",
		"https://other/Systems/1/SD": "",
	} {
		r, _ := Refused(NewError("PATCH", "/", 400, []byte("Use "+named), ""))
		assert.Equal(t, want, r.PathBelow("/Systems/1"), named)
	}
}
