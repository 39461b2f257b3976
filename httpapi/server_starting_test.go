// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi"
	"ferrite/node"
)

func TestAJoiningConductorPlansNothing(t *testing.T) { // R4
	w := newWorld(t, func(c *httpapi.Config) {
		c.StartWait = time.Millisecond
		c.Waits = func(reads bool) error {
			if reads {
				return nil
			}
			return &node.Error{Op: "start", Kind: node.Unavailable, Text: "It waits for the others."}
		}
	})
	for path, want := range map[string]int{
		"/v1/nodes": http.StatusOK, "/v1/x/nodes/n1/obstacles": http.StatusServiceUnavailable, "/v1/x/uncleanable": http.StatusServiceUnavailable,
	} {
		assert.Equal(t, want, w.do(http.MethodGet, path, "").StatusCode, path)
	}
}
