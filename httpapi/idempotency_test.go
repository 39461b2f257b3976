// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi"
	"ferrite/internal/clusterversion"
)

// atTheFloor is a cluster that may still have members of the previous release.
type atTheFloor struct{}

func (atTheFloor) Has(f clusterversion.Feature) bool { return clusterversion.V4.Has(f) }

func (atTheFloor) Require(context.Context, clusterversion.Feature) error { return nil }

func TestAKeyIsIgnoredDuringAnUpgrade(t *testing.T) { // L1
	w := newWorld(t, func(c *httpapi.Config) { c.Versions, c.Receipts = atTheFloor{}, &httpapi.Receipts{} })
	assert.Equal(t, "ignored", w.do("GET", "/v1", "", "Ferrite-Extensions: 1").Header.Get("Ferrite-Idempotency"))

	w.do("POST", "/v1/nodes", `{"name":"n1","driver":"fake-hardware"}`)
	got := w.do("PUT", "/v1/nodes/n1/states/power", `{"target":"power on"}`, `Idempotency-Key: ""`)
	assert.Equal(t, 202, got.StatusCode, got.text)
	assert.Equal(t, "ignored", got.Header.Get("Ferrite-Idempotency"))
}
