// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package failover

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sched/ctxtime"
)

// site has servers that behave as their names say.
type site struct {
	probes, requests atomic.Int32
}

func (s *site) RoundTrip(q *http.Request) (*http.Response, error) {
	ctx, host, isProbe := q.Context(), q.URL.Host, q.URL.Path == "/api/readyz"
	if isProbe {
		s.probes.Add(1)
	} else {
		s.requests.Add(1)
	}

	r := &http.Response{StatusCode: 200, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(host))}
	switch {
	case host == "silent", host == "dies" && s.requests.Load() > 0, host == "stalls" && isProbe, host == "jammed" && isProbe:
		<-ctx.Done()
	case host == "stalls":
		reader, writer := io.Pipe()
		context.AfterFunc(ctx, func() { writer.CloseWithError(context.Cause(ctx)) })
		r.Body = reader
	case host == "stopping" && isProbe:
		return nil, syscall.ECONNREFUSED
	case host == "cut" && (isProbe || q.Method != "GET"):
		r.StatusCode = 503
		r.Header.Set(headerUnchanged, "1")
	case host == "cut":
		r.Header.Set(headerStale, "12")
	case isProbe:
	case host == "busy":
		r.StatusCode = 503
		r.Header.Set(headerUnchanged, "1")
	case host == "breaks":
		return nil, io.EOF
	case host == "slow", host == "stopping", host == "jammed":
		ctxtime.Sleep(ctx, time.Minute)
	}

	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	return r, nil
}

// outcome returns the status and the name of the server that has answered, or the error.
func outcome(spread http.RoundTripper, method string, limit time.Duration) string {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	q, _ := http.NewRequestWithContext(ctx, method, "http://"+spread.(*transport).servers[0].host+"/api/v1/nodes", nil)
	r, err := spread.RoundTrip(q)
	if err != nil {
		return err.Error()
	}

	defer r.Body.Close()
	text, err := io.ReadAll(r.Body)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%d %s", r.StatusCode, text)
}

func TestARequestLeavesAServerThatCannotServeIt(t *testing.T) {
	for _, row := range []struct {
		method, hosts string
		first, second string // the outcomes of two requests
		sent          int32  // by both
	}{
		{"GET", "silent silent good", "200 good", "200 good", 3},
		{"GET", "stalls good", ErrSilent.Error(), "200 good", 2},
		{"GET", "cut silent good", "200 good", "200 good", 3},
		{"GET", "cut silent silent", "200 cut", "200 cut", 2},
		{"GET", "cut busy", "200 cut", "200 cut", 4},
		{"GET", "silent cut", "200 cut", "200 cut", 3},
		{"POST", "silent good", "200 good", "200 good", 2},
		{"POST", "dies good", "dies: " + ErrSilent.Error(), "200 good", 2},
		{"POST", "breaks good", "breaks: EOF", "200 good", 2},
		{"POST", "cut good", "200 good", "200 good", 3},
		{"POST", "busy good", "503 busy", "200 good", 2},
		{"POST", "cut cut", "503 cut", "503 cut", 2},
		{"POST", "cut breaks", "breaks: EOF", "breaks: EOF", 4},
	} {
		t.Run(row.method+" "+row.hosts, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				servers := &site{}
				spread := New(servers, strings.Fields(row.hosts))

				assert.Equal(t, row.first, outcome(spread, row.method, 10*time.Second))
				assert.Equal(t, row.second, outcome(spread, row.method, time.Second))
				assert.Equal(t, row.sent, servers.requests.Load())
				ctxtime.Sleep(t.Context(), probeTimeout) // the last probes end
			})
		})
	}
}

func TestSlowRequestsStayAndShareTheirProbes(t *testing.T) {
	for _, hosts := range [][]string{{"slow", "good"}, {"stopping", "good"}, {"jammed", "jammed"}} {
		synctest.Test(t, func(t *testing.T) {
			servers := &site{}
			spread := New(servers, hosts)

			var all sync.WaitGroup
			for range 20 {
				all.Go(func() { assert.Equal(t, "200 "+hosts[0], outcome(spread, "GET", time.Hour)) })
			}
			all.Wait()
			ctxtime.Sleep(t.Context(), time.Hour)

			assert.EqualValues(t, 20, servers.requests.Load())
			assert.LessOrEqual(t, servers.probes.Load(), int32(time.Minute/probeEvery))
		})
	}
}

func TestAProbeDoesNotQueueBehindItsRequest(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	pool := &http.Transport{MaxConnsPerHost: 1}
	unread, err := (&http.Client{Transport: pool}).Get(server.URL)
	require.NoError(t, err)
	defer unread.Body.Close()

	assert.Equal(t, ready, ask(pool, &url.URL{Scheme: "http", Host: server.Listener.Addr().String()}))
}
