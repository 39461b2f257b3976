// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"ferrite/httpapi"
)

// apiAnswers times the API's answers. Its labels are bounded, because a route is a pattern and never a client's path.
type apiAnswers struct {
	*prometheus.HistogramVec
	statuses [600]string // spelled in advance, so that a request allocates nothing
}

func newAPIAnswers() *apiAnswers {
	a := &apiAnswers{HistogramVec: prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name:    "conductor_api_request_seconds",
		Help:    "Times of API requests, without the wait of a long poll.",
		Buckets: []float64{0.001, 0.005, 0.025, 0.1, 0.5, 2.5, 10},
	}, []string{"route", "status"})}

	for status := range a.statuses {
		a.statuses[status] = strconv.Itoa(status)
	}
	return a
}

func (a *apiAnswers) observe(route string, status int, took time.Duration) {
	a.WithLabelValues(route, a.statuses[min(status, len(a.statuses)-1)]).Observe(took.Seconds())
}

func (f *front) stats() httpapi.Stats {
	if s := f.Load(); s != nil {
		return s.Stats()
	}
	return httpapi.NoStats()
}

// tokenMetrics needs a log that has been judged: until then every token looks unconfirmed.
func (f *front) tokenMetrics(out scrape) {
	if s := f.Load(); s != nil {
		out.add("conductor_api_tokens_unconfirmed", "API tokens that do not work until an admin confirms them; every conductor counts all of them: take max, not sum.",
			float64(s.UnconfirmedTokens()), nil)
	}
}

// userFileMetrics names this conductor's own files. The alert gathers those of all conductors.
func (f *front) userFileMetrics(out scrape) {
	s := f.Load()
	if s == nil {
		return
	}
	for _, file := range s.UserFiles() {
		out.add("conductor_user_file_differs", "1 while another conductor has other users or roles than this file, else 0.",
			oneIf(file.Differs), prometheus.Labels{"setting": file.Setting, "file": file.Copies[0].Path})
	}
}

// metrics reads what the API counts.
func (f *front) metrics(out scrape) {
	s := f.stats()
	out.add("conductor_api_connections", "Connections of API clients that are open.", float64(s.Connections), nil)
	out.add("conductor_api_connections_idle", "Those of them that wait for their next request.", float64(s.Idle), nil)
	out.add("conductor_api_held_bytes", "Bytes of API requests and answers that are held.", float64(s.HeldBytes), nil)
	out.add("conductor_api_working", "API requests that parse a body or read the store.", float64(s.Working), nil)
	out.add("conductor_api_watchers", "Open watches, and API requests that wait for a change.", float64(s.Watchers), nil)
	out.add("conductor_api_blind_lists_total", "Warnings that a project's service or admin account listed nodes and could see none.", float64(s.BlindLists), nil)
	for reason, n := range s.RefusedConnections {
		out.add("conductor_api_connections_refused_total", "Connections of API clients that were refused, or closed to make room.", float64(n), prometheus.Labels{"reason": reason})
	}
	for reason, n := range s.RefusedRequests {
		out.add("conductor_api_requests_refused_total", "API requests that were refused before anything looked at what they ask for.", float64(n), prometheus.Labels{"reason": reason})
	}
}
