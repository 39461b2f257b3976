// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestRepeatedSelectorsShareTheirLimits(t *testing.T) {
	const extended = "Ferrite-Extensions: 1"
	w := newWorld(t)
	for _, name := range []string{"n1", "n2", "n3"} {
		w.create(`{"name":"` + name + `","driver":"fake-hardware"}`)
	}

	for _, path := range []string{"/v1/nodes", "/v1/nodes/detail", "/v1/x/fleet", "/v1/x/prometheus/targets"} {
		names := w.want(400, "GET", path+"?selector=a[1-60000]&selector=b[1-60000]", "", extended)
		assert.Contains(t, names.text, "more than 100000 names")
		patterns := w.want(400, "GET", path+"?selector=a[1-99]*&selector=b[1-99]*", "", extended)
		assert.Contains(t, patterns.text, "at most 128")
	}

	both := w.want(200, "GET", "/v1/nodes?selector=n[1-2]&selector=n[2-3]&fields=name", "", extended)
	assert.Len(t, both.list("nodes"), 1)
}

func TestAnErrorDoesNotRepeatALongInput(t *testing.T) {
	w := newWorld(t)
	w.seed()
	long := strings.Repeat("<é", 300_000)

	for body, end := range map[string]string{
		`{"target":"` + long + `"}`:                       "wanted one of",
		`{"target":"power on","` + long + `":1,"last":1}`: ", last",
	} {
		for _, accept := range []string{"application/json", "application/problem+json"} {
			got := w.do("PUT", "/v1/nodes/"+sampleNode+"/states/power", body, "Accept: "+accept)
			assert.Equal(t, 400, got.StatusCode)
			assert.Less(t, len(got.text), 16<<10)
			assert.Contains(t, got.text, end, "the end of the sentence stays")
		}
	}
}
