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
	"strings"
	"sync/atomic"
	"time"
)

// ConnectTimeout is how long a server may take to accept a connection while another remains to be tried.
const ConnectTimeout = 3 * time.Second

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
	return &transport{next: next, hosts: hosts, timeout: ConnectTimeout}
}

type transport struct {
	next    http.RoundTripper
	hosts   []string
	timeout time.Duration
	current atomic.Int64 // index of the host to try first
}

// CloseIdleConnections serves http.Client's method of that name.
func (t *transport) CloseIdleConnections() { (&http.Client{Transport: t.next}).CloseIdleConnections() }

// RoundTrip tries each host at most once.
func (t *transport) RoundTrip(q *http.Request) (*http.Response, error) {
	if q.URL.Host != t.hosts[0] || q.Body != nil && q.GetBody == nil {
		return t.next.RoundTrip(q)
	}
	if q.Body != nil {
		defer q.Body.Close()
	}
	var errs []error
	var answer *http.Response // a 503 explains more than a refused connection
	start, read := int(t.current.Load()), q.Method == http.MethodGet
	for i := range t.hosts {
		at := (start + i) % len(t.hosts)
		r, sent, err := t.try(q, t.hosts[at], i == len(t.hosts)-1)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", t.hosts[at], err))
			if sent && !read {
				return nil, errs[len(errs)-1]
			} // an earlier "refused" would invite a retry
			if q.Context().Err() != nil {
				break
			}
			continue
		}
		if answer != nil {
			_ = answer.Body.Close()
		}
		if answer = r; r.StatusCode != http.StatusServiceUnavailable {
			t.current.Store(int64(at))
			break
		}
		if !read { // the caller's own retry goes elsewhere
			t.current.Store(int64(at + 1))
			break
		}
	}
	if answer != nil {
		return answer, nil
	}
	return nil, errors.Join(errs...)
}

// try sends q to one host. sent is false only if the transport asked for a connection and got none.
func (t *transport) try(q *http.Request, host string, last bool) (r *http.Response, sent bool, err error) {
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
	q.URL.Host, q.Host = host, host
	if q.Body != nil {
		q.Body, err = q.GetBody()
	}
	if err == nil {
		r, err = t.next.RoundTrip(q)
	}
	if err != nil || r.StatusCode == http.StatusSwitchingProtocols { // an upgraded connection outlives its context
		cancel(nil)
	} else {
		r.Body = body{r.Body, cancel}
	}
	return r, connected.Load() || !asked.Load(), err
}

// body releases its request's context.
type body struct {
	io.ReadCloser
	cancel context.CancelCauseFunc
}

// Close implements io.Closer.
func (b body) Close() error {
	defer b.cancel(nil)
	return b.ReadCloser.Close()
}
