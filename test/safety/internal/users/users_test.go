// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package users

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/test/safety/internal/timeline"
	"ferrite/test/safety/internal/world"
)

// firstRequests lets users work against an API whose nodes stay in one state, and which gives each change the same answer.
func firstRequests(t *testing.T, seed uint64, state string, status int) [][]string {
	t.Helper()
	const machines, requests = 4, 8
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			w.WriteHeader(status)
		}
		w.Write([]byte(`{"provision_state": "` + state + `"}`))
	}))
	defer api.Close()
	log := timeline.New(machines)
	w := world.Start(t, world.Config{Seed: seed, Machines: machines, Host: "127.0.0.1", Log: log})
	crowd := New(Config{
		Seed: seed, APIs: []string{api.URL}, Machines: slices.DeleteFunc(slices.Clone(w.Machines), func(m *world.Machine) bool { return m.InUse }), Log: log,
		Command: func(...string) (string, error) { return "", errors.New("there is no command line") },
	})
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() { crowd.Act(ctx); close(ended) }()
	defer func() { stop(); <-ended }()

	var all [][]string
	for _, u := range crowd.users {
		var texts []string
		testwait.Until(t, "a user's first requests", func() bool {
			texts = nil
			for _, e := range log.Of(u.Index) {
				if r, ok := e.Event.(timeline.Request); ok && !isJob(r) {
					texts = append(texts, r.Text)
				}
			}
			return len(texts) >= requests
		})
		all = append(all, texts[:requests])
	}
	return all
}

func isJob(r timeline.Request) bool { return r.Text[:4] == "job " }

func TestTheSeedAloneChoosesTheRequests(t *testing.T) {
	accepted := firstRequests(t, 1, "active", http.StatusAccepted)
	require.NotEmpty(t, accepted)
	require.Equal(t, accepted, firstRequests(t, 1, "clean failed", http.StatusConflict))
	require.NotEqual(t, accepted, firstRequests(t, 2, "active", http.StatusAccepted))
}
