// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestEnrollOutlastsAConductorThatDiesOrIsOverloaded(t *testing.T) {
	api, address := conductorWithNodes(t, 0)
	target, err := url.Parse(address)
	require.NoError(t, err)
	conductor := httputil.NewSingleHostReverseProxy(target)

	var arrivals atomic.Int32
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/x/enroll/machine" {
			switch arrivals.Add(1) {
			case 1:
				w.WriteHeader(http.StatusRequestTimeout)
				return
			case 2:
				conductor.ServeHTTP(httptest.NewRecorder(), r)
				panic(http.ErrAbortHandler)
			}
		}
		conductor.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	t.Setenv("FERRITE_API", proxy.URL)

	assert.Regexp(t, "^0\nmanageable: m\n", transcript("node enroll m --driver fake-hardware --wait"))
	_, err = api.GetNode(t.Context(), "m")
	assert.NoError(t, err)
}
