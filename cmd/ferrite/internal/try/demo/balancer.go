// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httputil"
	"time"

	"ferrite/internal/netutil/failover"
	"ferrite/internal/sched/ctxtime"
)

// handover is how long the takeover from a dead conductor may take.
const handover = 15 * time.Second

// maxRequest bounds the body that is kept for a repeat. It lies above the API's own limit, which is 96 MiB with a config drive.
const maxRequest = 128 << 20

// newBalancer passes each request to one of the conductors' addresses that answers.
func newBalancer(hosts []string) http.Handler {
	proxy := &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetXForwarded()
			r.Out.URL.Scheme, r.Out.URL.Host = "http", hosts[0]
		},
		Transport:    patient{failover.New(sameHost{}, hosts)},
		ErrorLog:     slog.NewLogLogger(slog.DiscardHandler, slog.LevelError), // each kill breaks the answers that are under way
		ErrorHandler: reportFailure,
	}
	return http.MaxBytesHandler(proxy, maxRequest)
}

func reportFailure(w http.ResponseWriter, r *http.Request, err error) {
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		http.Error(w, "the request is larger than any that a conductor takes", http.StatusRequestEntityTooLarge)
		return
	}

	if r.Method == http.MethodGet {
		http.Error(w, "no conductor of the demo answers: "+err.Error(), http.StatusServiceUnavailable)
		return
	}
	http.Error(w, "the change may have been made, so look before you repeat it. No answer came from "+err.Error(), http.StatusBadGateway)
}

// sameHost shows a conductor the address that the client has used, so that links and sign-ins outlive that conductor.
type sameHost struct{}

func (sameHost) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Host = r.Header.Get("X-Forwarded-Host")
	return http.DefaultTransport.RoundTrip(r)
}

// patient holds a request back until a takeover has ended.
type patient struct{ next http.RoundTripper }

func (p patient) RoundTrip(r *http.Request) (*http.Response, error) {
	body, err := readBody(r)
	if err != nil {
		return nil, err
	}

	end := time.Now().Add(handover)
	for {
		out := r.Clone(r.Context())
		if r.Body != nil {
			out.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body)), nil }
			out.Body = io.NopCloser(bytes.NewReader(body))
		}
		res, err := p.next.RoundTrip(out)
		if !deservesRepeat(r, res) || time.Now().After(end) {
			return res, err
		}
		if res != nil {
			_ = res.Body.Close()
		}
		if !ctxtime.Sleep(r.Context(), 100*time.Millisecond) {
			return nil, r.Context().Err()
		}
	}
}

func readBody(r *http.Request) ([]byte, error) {
	if r.Body == nil {
		return nil, nil
	}
	return io.ReadAll(r.Body)
}

// deservesRepeat reports whether a request has failed without an effect. res is nil if no answer came.
func deservesRepeat(r *http.Request, res *http.Response) bool {
	if res == nil {
		return r.Method == http.MethodGet
	}
	return failover.Declined(r, res)
}
