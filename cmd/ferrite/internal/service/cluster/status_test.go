// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

func TestStatusPrefersAConductorWithAQuorum(t *testing.T) {
	serve := func(name string, status int, quorum bool) string {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			fmt.Fprintf(w, `{"conductor": %q, "quorum": %t}`, name, quorum)
		}))
		t.Cleanup(server.Close)
		return server.URL + ","
	}
	cut, busy, sound := serve("cut", 200, false), serve("busy", 503, false), serve("sound", 200, true)

	for urls, want := range map[string]string{cut + busy + sound: "sound", cut + busy: "cut"} {
		s, err := newClusterClient(&cmdutil.API{URL: urls}).status(t.Context())
		require.NoError(t, err)
		require.Equal(t, want, s.Conductor)
	}
}

func TestStatusDoesNotWaitOutSilentConductors(t *testing.T) {
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	t.Cleanup(silent.Close)
	sound := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"conductor": "sound", "quorum": true}`)
	}))
	t.Cleanup(sound.Close)

	ctx, cancel := context.WithTimeout(t.Context(), statusTimeout)
	defer cancel()
	s, err := newClusterClient(&cmdutil.API{URL: silent.URL + "," + sound.URL}).status(ctx)
	require.NoError(t, err)
	require.Equal(t, "sound", s.Conductor)
}

func TestStatusWaitsForASlowConductorBesideAMistypedOne(t *testing.T) {
	mistyped := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(mistyped.Close)
	slow := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		<-time.After(headStart * 3 / 2)
		fmt.Fprint(w, `{"conductor": "slow", "quorum": true}`)
	}))
	t.Cleanup(slow.Close)

	s, err := newClusterClient(&cmdutil.API{URL: slow.URL + "," + mistyped.URL}).status(t.Context())
	require.NoError(t, err)
	require.Equal(t, "slow", s.Conductor)
}

func TestStatusBlamesOnlyTheMistypedAddress(t *testing.T) {
	mistyped := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(mistyped.Close)
	other := httptest.NewServer(nil)
	t.Cleanup(other.Close)

	_, err := newClusterClient(&cmdutil.API{URL: mistyped.URL + "," + other.URL}).status(t.Context())
	require.ErrorContains(t, err, mistyped.URL+" is not a conductor")
}
