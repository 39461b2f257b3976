// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package failover

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// A time limit cannot tell a slow request from a silent server. A probe can, because /readyz answers at once.
const (
	probeEvery   = 2 * time.Second // also how long an answer or a probe's result counts
	probeTimeout = 4 * time.Second
)

// ErrSilent ends a request whose server has stopped answering while another one answers.
var ErrSilent = errors.New(`the conductor has stopped answering: see "ferrite cluster members"`)

// health is the result of a probe, from worst to best.
type health int

const (
	silent  health = iota
	closed         // it refuses connections, but may still finish its requests
	unready        // it answers with 503
	ready
)

type server struct {
	host  string
	heard atomic.Pointer[time.Time] // of its last answer to a request; nil = never

	mu    sync.Mutex
	probe *probe // the running or recent one, which all requests share; nil = none
}

type probe struct {
	done   chan struct{}
	health health // valid once done is closed
}

func (s *server) justHeard() bool {
	heard := s.heard.Load()
	return heard != nil && time.Since(*heard) < probeEvery
}

// watch aborts a request to u if s falls silent before stop is called.
func (t *transport) watch(ctx context.Context, u *url.URL, s *server, abort context.CancelCauseFunc) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	timer := time.AfterFunc(probeEvery, func() {
		for !t.leaveIfSilent(ctx, u, s) {
			select {
			case <-time.After(probeEvery):
			case <-ctx.Done():
				return
			}
		}
		abort(ErrSilent)
	})

	return func() {
		timer.Stop()
		cancel()
	}
}

// leaveIfSilent reports whether it has made another server the current one. If none answers, the fault may lie in the
// client's own network, and waiting is the best that a request can do.
func (t *transport) leaveIfSilent(ctx context.Context, u *url.URL, s *server) bool {
	if s.justHeard() || t.healthOf(ctx, u, s) != silent {
		return false
	}

	other := t.findOther(ctx, u, s, unready)
	if other == nil || s.justHeard() || ctx.Err() != nil {
		return false
	}
	t.current.CompareAndSwap(s, other)
	return true
}

// findOther probes all servers but one, and returns the first that shows at least the wanted health, or nil.
func (t *transport) findOther(ctx context.Context, u *url.URL, except *server, wanted health) *server {
	found := make(chan *server, len(t.servers))
	for _, s := range t.servers {
		go func() {
			if s != except && t.healthOf(ctx, u, s) >= wanted {
				found <- s
			} else {
				found <- nil
			}
		}()
	}

	for range t.servers {
		if s := <-found; s != nil {
			return s
		}
	}
	return nil
}

// healthOf waits for the shared probe of s. It returns silent if ctx ends first.
func (t *transport) healthOf(ctx context.Context, u *url.URL, s *server) health {
	s.mu.Lock()
	if s.probe == nil {
		s.probe = &probe{done: make(chan struct{})}
		go t.runProbe(s.probe, u, s)
	}
	p := s.probe
	s.mu.Unlock()

	select {
	case <-p.done:
		return p.health
	case <-ctx.Done():
		return silent
	}
}

func (t *transport) runProbe(p *probe, u *url.URL, s *server) {
	root, _, _ := strings.Cut(u.Path, "/v1") // a proxy may serve the API below a path
	p.health = ask(t.next, &url.URL{Scheme: u.Scheme, Host: s.host, Path: root + "/readyz"})
	close(p.done)

	time.AfterFunc(probeEvery, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.probe = nil
	})
}

// ask sends one probe. A proxy that hides the path answers too, so any status but 503 counts as ready.
func ask(next http.RoundTripper, u *url.URL) health {
	if pool, ok := next.(*http.Transport); ok && pool.MaxConnsPerHost > 0 { // it would wait behind the slow request
		own := pool.Clone()
		defer own.CloseIdleConnections()
		next = own
	}

	ctx, cancel := context.WithTimeout(context.Background(), probeTimeout)
	defer cancel()
	q := &http.Request{Method: http.MethodGet, URL: u, Header: http.Header{}}
	r, err := next.RoundTrip(q.WithContext(ctx))
	if errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, io.EOF) {
		return closed
	}
	if err != nil {
		return silent
	}

	defer r.Body.Close()
	_, _ = io.CopyN(io.Discard, r.Body, 4<<10) // so that the connection is used again
	if r.StatusCode == http.StatusServiceUnavailable {
		return unready
	}
	return ready
}
