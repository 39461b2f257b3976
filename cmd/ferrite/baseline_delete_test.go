// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestDeletingABaselineOffersToCancelItsJobs(t *testing.T) {
	var cancels atomic.Int32
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodDelete:
			w.WriteHeader(http.StatusNoContent)
		case strings.HasSuffix(r.URL.Path, "/cancel"):
			assert.Equal(t, "/v1/x/bulk/j1/cancel", r.URL.Path)
			cancels.Add(1)
			fmt.Fprint(w, `{}`)
		default:
			fmt.Fprint(w, `{"jobs":[{"uuid":"j1","verb":"baseline","target":"a","counts":{"pending":2}},{"uuid":"j2","verb":"baseline","target":"b"}]}`)
		}
	}))
	defer api.Close()
	t.Setenv("FERRITE_API", api.URL)

	inScript := transcript("baseline delete a")
	assert.Contains(t, inScript, "0\ndeleted: a\nJob j1 still applies it, and has yet to start 2 nodes.")
	assert.Contains(t, inScript, "ferrite job cancel j1")
	assert.Zero(t, cancels.Load())

	assert.Contains(t, transcript("baseline delete a --cancel-jobs"), "canceled: j1")
	typed := typeCommand(t, "baseline delete a")
	assert.Contains(t, typed.question(), "Cancel it?")
	assert.Contains(t, typed.press("y\n").end(0), "canceled: j1")
	assert.EqualValues(t, 2, cancels.Load())
}
