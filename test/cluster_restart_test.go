// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// stopwatch is an HTTP transport that notes the slowest request for a node, and counts those that were answered with 503.
type stopwatch struct {
	http.RoundTripper

	mu      sync.Mutex // guards the fields below
	slowest time.Duration
	refused int
}

// RoundTrip implements http.RoundTripper.
func (w *stopwatch) RoundTrip(q *http.Request) (*http.Response, error) {
	began := time.Now()
	r, err := w.RoundTripper.RoundTrip(q)
	if !strings.HasPrefix(q.URL.Path, "/v1/nodes") {
		return r, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.slowest = max(w.slowest, time.Since(began))
	if err == nil && r.StatusCode == http.StatusServiceUnavailable {
		w.refused++
	}
	return r, err
}

// lap returns what was noted since the last lap.
func (w *stopwatch) lap() (slowest time.Duration, refused int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	slowest, refused, w.slowest, w.refused = w.slowest, w.refused, 0, 0
	return slowest.Round(10 * time.Millisecond), refused
}

// set replaces the value of one of a conductor's flags.
func (s *site) set(flag, value string) { s.args[slices.Index(s.args, flag)+1] = value }

// TestClusterPlannedRestarts drains and restarts each conductor three times, under reads, changes and power operations that go to all of
// them. As in a cluster that grew from one host, the first one knows no other. It logs the slowest requests.
func TestClusterPlannedRestarts(t *testing.T) {
	if !calm() {
		t.Skip("it needs the machine for itself: make chaos runs it")
	}
	e := prepared(t, 3)
	first, _, _ := strings.Cut(e.join, ",")
	for _, s := range e.all {
		s.set("--join", first)
		s.set("--gossip-profile", "fast")
	}
	watch := &stopwatch{RoundTripper: e.http.Transport}
	e.http.Transport = watch
	e.startAll()
	finish := upgradeLoad(t, e)
	watch.lap()
	for range 3 {
		for _, s := range e.all {
			must(t, "has no node any more", "cluster", "drain", s.name(), "--api", e.others(s)[0].api)
			s.ends()
			e.startAll()
			slowest, refused := watch.lap()
			t.Logf("restart of %s: the slowest request took %v", s.name(), slowest)
			assert.Zero(t, refused, "requests that got 503 during the restart of %s", s.name())
		}
	}
	finish()
}
