// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAnEmptyKeyIsIgnored(t *testing.T) { // R6
	for _, key := range []string{"", `""`} {
		w := newWorld(t)
		w.do("POST", "/v1/nodes", `{"name":"n1","driver":"fake-hardware"}`)

		got := w.want(202, "PUT", "/v1/nodes/n1/states/power", `{"target":"power on"}`, "Idempotency-Key: "+key)
		assert.Equal(t, "ignored", got.Header.Get("Ferrite-Idempotency"))
	}
}
