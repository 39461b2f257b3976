// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package failover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// ConnectTimeout is how long a server may take to accept a connection while another remains to be tried.
const ConnectTimeout = 3 * time.Second

const (
	headerStale     = "Ferrite-Stale"     // a request accepts, or an answer is, what a server knows without a quorum
	headerUnchanged = "Ferrite-Unchanged" // a refused write has had no effect
)

// Hosts returns host and port of each URL. Scheme and path must be equal, so that no fallback downgrades to plain HTTP.
func Hosts(urls []string) (hosts []string, err error) {
	var first string
	for i, text := range urls {
		u, err := url.Parse(text)
		if err != nil || u.Host == "" || strings.Contains(u.Host, ",") {
			return nil, fmt.Errorf("address %d: wanted http://host:port or https://host:port for each", i+1)
		}
		form := u.Scheme + "://HOST:PORT" + strings.TrimSuffix(strings.TrimRight(u.Path, "/"), "/v1")
		if first = cmp.Or(first, form); form != first {
			return nil, fmt.Errorf("address %d is %s: wanted %s, like the first", i+1, u.Redacted(), first)
		}
		hosts = append(hosts, u.Host)
	}
	return hosts, nil
}

// New spreads the requests of next over hosts. A nil next is http.DefaultTransport.
func New(next http.RoundTripper, hosts []string) http.RoundTripper {
	if next == nil {
		next = http.DefaultTransport
	}
	if len(hosts) < 2 {
		return next
	}

	t := &transport{next: next, timeout: ConnectTimeout}
	for _, host := range hosts {
		t.servers = append(t.servers, &server{host: host})
	}
	t.current.Store(t.servers[0])
	return t
}

type transport struct {
	next    http.RoundTripper
	servers []*server
	timeout time.Duration
	current atomic.Pointer[server] // the one to try first
}

// CloseIdleConnections serves http.Client's method of that name.
func (t *transport) CloseIdleConnections() { (&http.Client{Transport: t.next}).CloseIdleConnections() }

// RoundTrip tries each server at most once.
func (t *transport) RoundTrip(q *http.Request) (*http.Response, error) {
	if q.URL.Host != t.servers[0].host || q.Body != nil && q.GetBody == nil {
		return t.next.RoundTrip(q)
	}
	if q.Body != nil {
		defer q.Body.Close()
	}

	read := q.Method == http.MethodGet
	if !read { // once it is sent, a write cannot move on
		t.leaveIfSilent(q.Context(), q.URL, t.current.Load())
	}

	var errs []error
	var answer *http.Response // a 503 explains more than a refused connection
	for untried := slices.Clone(t.servers); len(untried) > 0; {
		at := max(slices.Index(untried, t.current.Load()), 0)
		s := untried[at]
		untried = slices.Delete(untried, at, at+1)

		r, sent, err := t.try(q, s, len(untried) == 0)
		if err == nil {
			answer = keepBetter(answer, r)
			if t.isFinal(q, r, s) {
				break
			}
			continue
		}

		t.advance(s)
		err = fmt.Errorf("%s: %w", s.host, err)
		if sent && !read { // an earlier refusal would invite a retry
			discard(answer)
			return nil, err
		}
		errs = append(errs, err)
		if q.Context().Err() != nil {
			break
		}
	}

	if answer != nil {
		return answer, nil
	}
	return nil, errors.Join(errs...)
}

// isFinal reports whether the answer of s ends the request, and chooses the server to ask next.
func (t *transport) isFinal(q *http.Request, r *http.Response, s *server) bool {
	read := q.Method == http.MethodGet
	unavailable := r.StatusCode == http.StatusServiceUnavailable
	staleRead := read && isStale(r.Header) && !isStale(q.Header)
	refusedWrite := !read && Declined(q, r)

	// A ready server refuses for a reason that the others share, such as overload.
	if staleRead || refusedWrite && t.healthOf(q.Context(), q.URL, s) != ready {
		if other := t.findOther(q.Context(), q.URL, s, ready); other != nil {
			t.current.Store(other)
			return false
		}
	}
	if unavailable {
		t.advance(s) // for a write, the caller's own retry goes elsewhere
		return !read
	}

	t.current.Store(s)
	return true
}

// Declined reports whether a server was unavailable for q, and q has had no effect.
func Declined(q *http.Request, r *http.Response) bool {
	unchanged := q.Method == http.MethodGet || r.Header.Get(headerUnchanged) != ""
	return r.StatusCode == http.StatusServiceUnavailable && unchanged
}

// advance moves on from s, unless another request has done so.
func (t *transport) advance(s *server) {
	following := (slices.Index(t.servers, s) + 1) % len(t.servers)
	t.current.CompareAndSwap(s, t.servers[following])
}

func isStale(h http.Header) bool { return h.Get(headerStale) != "" }

// keepBetter returns the later answer, unless that would trade old data for none. It closes the other one.
func keepBetter(earlier, later *http.Response) *http.Response {
	hasData := earlier != nil && earlier.StatusCode != http.StatusServiceUnavailable
	if hasData && later.StatusCode == http.StatusServiceUnavailable {
		discard(later)
		return earlier
	}

	discard(earlier)
	return later
}

func discard(r *http.Response) {
	if r != nil {
		_ = r.Body.Close()
	}
}

// try sends q to one server. sent is false only if the transport asked for a connection and got none.
func (t *transport) try(q *http.Request, s *server, last bool) (r *http.Response, sent bool, err error) {
	var asked, connected atomic.Bool
	ctx, cancel := context.WithCancelCause(q.Context())
	timeout := t.timeout
	timer := time.AfterFunc(math.MaxInt64, func() {
		if !last && !connected.Load() {
			cancel(fmt.Errorf("no connection within %s", timeout))
		}
	})
	defer timer.Stop()
	q = q.Clone(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GetConn: func(string) { asked.Store(true); timer.Reset(timeout) },
		GotConn: func(httptrace.GotConnInfo) { connected.Store(true) },
	}))
	q.URL.Host, q.Host = s.host, s.host
	if q.Body != nil {
		q.Body, err = q.GetBody()
	}

	watch := func() func() { return t.watch(ctx, q.URL, s, cancel) }
	if err == nil {
		stop := watch()
		r, err = t.next.RoundTrip(q)
		stop()
	}
	if err == nil {
		s.heard.Store(new(time.Now()))
	}

	if err != nil || r.StatusCode == http.StatusSwitchingProtocols { // an upgraded connection outlives its context
		cancel(nil)
	} else {
		r.Body = body{r.Body, cancel, watch}
	}
	return r, connected.Load() || !asked.Load(), err
}

// body watches its server during each read, and releases its request's context.
type body struct {
	io.ReadCloser
	cancel context.CancelCauseFunc
	watch  func() (stop func())
}

// Read implements io.Reader.
func (b body) Read(p []byte) (int, error) {
	stop := b.watch()
	defer stop()
	return b.ReadCloser.Read(p)
}

// Close implements io.Closer.
func (b body) Close() error {
	defer b.cancel(nil)
	return b.ReadCloser.Close()
}
