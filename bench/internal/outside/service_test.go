// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/host/launch"
	"ferrite/internal/testkit/testwait"
)

// syncAgainst runs a turn with a handler as the service.
func syncAgainst(ctx context.Context, t *testing.T, handler http.HandlerFunc) error {
	t.Helper()
	server := httptest.NewServer(handler)
	defer server.Close()
	service, err := Running(server.URL, nil)
	require.NoError(t, err)

	fleet, err := Turn{Protocol: IPMI, Machines: 20, Interval: time.Second, Say: t.Logf}.Open(ctx, service)
	if err != nil {
		return err
	}
	_, err = fleet.Arrive(ctx)
	return errors.Join(err, fleet.Close(ctx))
}

func TestAnEndpointMustBeOnLoopback(t *testing.T) {
	for _, endpoint := range []string{"http://192.0.2.1", "http://localhost.example", "127.0.0.1:6385", "http://me:secret@127.0.0.1"} {
		_, err := Running(endpoint, nil) // it sends nothing
		require.ErrorContains(t, err, "wanted a loopback address", endpoint)
		require.NotContains(t, err.Error(), "secret")
	}
}

func TestARedirectIsNotFollowed(t *testing.T) {
	err := syncAgainst(t.Context(), t, func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "/elsewhere", http.StatusFound)
	})
	require.Equal(t, http.StatusFound, client.Status(err))
}

func TestAServiceWithNodesIsLeftAlone(t *testing.T) {
	var requests atomic.Int32
	err := syncAgainst(t.Context(), t, func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) == 1 {
			fmt.Fprint(w, `{"nodes": [{"name": "theirs"}]}`)
		}
	})

	require.ErrorContains(t, err, "has nodes, such as theirs")
	require.EqualValues(t, 1, requests.Load())
}

func TestAnInterruptedTurnDeletesItsNodes(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var mu sync.Mutex
	nodes := map[string]bool{}

	err := syncAgainst(ctx, t, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()

		switch r.Method {
		case http.MethodPost:
			var n client.Node
			assert.NoError(t, json.NewDecoder(r.Body).Decode(&n))
			nodes[n.UUID] = true
			interrupt()
		case http.MethodDelete:
			if !nodes[path.Base(r.URL.Path)] {
				w.WriteHeader(http.StatusNotFound)
			}
			delete(nodes, path.Base(r.URL.Path))
		}
		fmt.Fprint(w, `{"nodes": []}`)
	})

	require.ErrorIs(t, err, context.Canceled)
	require.NotErrorIs(t, err, ErrNodesRemain)
	require.Empty(t, nodes)
}

func TestATurnDoesNotWaitForANodeThatSomebodyAdds(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"nodes": [{"name": "theirs", "last_error": "no answer"}]}`)
	}))
	defer server.Close()
	f := Fleet{api: client.New(server.URL)}
	defer f.api.Close()

	require.NoError(t, f.confirm(t.Context(), "on", func(*client.Node) bool { return false }))
}

// shell returns a service that has run a script, and still lives.
func shell(t *testing.T, script string) *Service {
	t.Helper()
	s, err := start(func(s *Service) error {
		return s.spawn(t.TempDir(), "sh", launch.Command("sh", "-c", "("+script+"; echo finished; sleep 600); exit"))
	})
	require.NoError(t, err)
	t.Cleanup(s.Stop)

	testwait.Until(t, "the script has finished", func() bool { return s.countInLogs("finished") == 1 })
	return s
}

func TestTheCPUOfAnEndedGrandchildCounts(t *testing.T) {
	// The inner shell works until the kernel has counted three ticks for it.
	s := shell(t, `sh -c 'while read -r stat </proc/$$/stat; set -- $stat; [ ${14} -lt 3 ]; do :; done'`)

	used, err := usageOf(s.pids)
	require.NoError(t, err)
	require.GreaterOrEqual(t, used.cpu, 30*time.Millisecond)
	require.Positive(t, used.anonymous)
	require.Less(t, used.anonymous, used.memory)

	none, err := usageOf(nil)
	require.NoError(t, err)
	require.Zero(t, none)
}

func TestALoggedRestoreCountsOnce(t *testing.T) {
	s := shell(t, fmt.Sprintf(`echo 'INFO oslo.messaging.notification.%s {"event_type": %[1]q}'`, restoreEvent))

	count, err := s.loggedRestores(t.Context())
	require.NoError(t, err)
	require.Equal(t, 1, count)
}
