// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/client"
)

// forgetful executes a request but loses its first response, so the client's retry is refused.
type forgetful struct {
	mu    sync.Mutex // guards below
	state string     // "" = there is no node
	asked map[string]int
}

func (f *forgetful) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	body, _ := io.ReadAll(r.Body)
	do := func(from, to string, refusal int) {
		what := r.Method + from
		f.asked[what]++
		if f.state == from {
			f.state = to
			w.WriteHeader(http.StatusServiceUnavailable) // the outcome is not known
			return
		}
		w.WriteHeader(refusal)
		_, _ = io.WriteString(w, `{"error_message":"{\"faultstring\":\"no\"}"}`)
	}
	switch {
	case r.Method == http.MethodPost:
		do("", "enroll", http.StatusConflict)
	case r.Method == http.MethodGet:
		_ = json.NewEncoder(w).Encode(map[string]any{"uuid": "u", "name": "r01n02", "provision_state": f.state, "power_state": "power off"})
	case strings.Contains(string(body), "manage"):
		do("enroll", "manageable", http.StatusBadRequest)
	case strings.Contains(string(body), "provide"):
		do("manageable", "available", http.StatusBadRequest)
	}
}

// TestDemoEnrollsThroughLostAnswers: a request that took effect under a lost leader is no failure; one that did not is.
func TestDemoEnrollsThroughLostAnswers(t *testing.T) {
	for _, row := range []struct {
		state string // before
		ok    bool
	}{{"", true}, {"clean failed", false}} { // there is a node of that name, and it is stuck
		f := &forgetful{state: row.state, asked: map[string]int{}}
		s := httptest.NewServer(f)
		api := client.New(s.URL, client.WithPoll(time.Millisecond), client.WithRetry(3, time.Millisecond))
		n, err := create(t.Context(), api, client.NewNode{Name: "r01n02"})
		if err == nil {
			err = move(t.Context(), api, n.Name, "manage", "provide")
		}
		if (err == nil) != row.ok || row.ok && (f.state != "available" || f.asked["POST"] < 2 || f.asked["PUTenroll"] < 2 || f.asked["PUTmanageable"] < 2) {
			t.Errorf("from %q: %v, in the end %q after %v", row.state, err, f.state, f.asked)
		}
		api.Close()
		s.Close()
	}
}

// busyHost answers 503 until a time.
type busyHost struct{ until time.Time }

func (h busyHost) RoundTrip(*http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	if time.Now().Before(h.until) {
		w.Header().Set("Retry-After", "1")
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	_, _ = w.WriteString("{}")
	return w.Result(), nil
}

func TestDemoWaitsForABusyHost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := demo{cluster: &demoCluster{members: []*demoMember{{api: "conductor.test"}}}}
		api := d.client(1, client.WithHTTPClient(&http.Client{Transport: busyHost{time.Now().Add(2 * time.Minute)}}))
		_, err := create(t.Context(), api, client.NewNode{Name: "r01n01"})
		require.NoError(t, err)
	})
}
