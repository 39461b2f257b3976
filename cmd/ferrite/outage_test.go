// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/persistence"
)

// The first write of each command gets 503. With an unknown outcome it has taken effect.
func TestCommandsOutlastATakeover(t *testing.T) {
	api, address := conductorWithNodes(t, 5)
	target, err := url.Parse(address)
	require.NoError(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport = &http.Transport{DisableKeepAlives: true}
	for _, row := range []struct {
		line           string
		answer         error
		keys, repeated bool
	}{
		{"on n1", persistence.ErrUnknown, false, true},
		{"reboot n2", persistence.ErrNoQuorum, false, true},
		{"reboot n3", persistence.ErrUnknown, false, false},
		{"reboot n5", persistence.ErrUnknown, true, true},
		{"reboot n4 --wave-size 1", persistence.ErrUnknown, false, true},
	} {
		var writes atomic.Int32
		unsteady := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/v1" && !row.keys {
				r.Header.Del("Ferrite-Extensions") // the answer then says nothing about keys, like that of 0.6.0
			}
			reads := r.Method == http.MethodGet || r.URL.Path == "/v1/x/plan"
			if reads || writes.Add(1) > 1 {
				proxy.ServeHTTP(w, r)
				return
			}
			if errors.Is(row.answer, persistence.ErrUnknown) {
				proxy.ServeHTTP(httptest.NewRecorder(), r)
				w.Header().Set("Ferrite-Outcome-Unknown", "true")
			} else {
				w.Header().Set("Ferrite-Unchanged", "true")
			}
			http.Error(w, row.answer.Error(), http.StatusServiceUnavailable)
		}))
		out := transcript("node power " + row.line + " --wait --api " + unsteady.URL)
		unsteady.Close()
		end := map[string]string{"on": "power on", "reboot": "rebooted"}[strings.Fields(row.line)[0]]
		assert.Equal(t, row.repeated, strings.HasPrefix(out, "0\n"+end+": n"), "%s: %s", row.line, out)
		assert.Equal(t, row.repeated, writes.Load() > 1, row.line)
	}
	jobs, err := api.ListJobs(t.Context())
	require.NoError(t, err)
	assert.Len(t, jobs, 1)
}

func TestEveryUnreachableAddressIsNamed(t *testing.T) {
	var urls []string
	for range 2 {
		s := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
		t.Cleanup(s.Close)
		urls = append(urls, s.URL)
	}
	for _, command := range []string{"cluster members", "node list"} {
		out := transcript(command + " --api " + strings.Join(urls, ","))
		assert.Equal(t, 2, strings.Count(out, "EOF"), out)
	}
	assert.Contains(t, transcript("node maintenance on n1 --api "+urls[0]), "as when a conductor stops. Check the outcome")
}
