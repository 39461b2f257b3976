// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"context"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"testing"
)

// proxy serves a conductor below /metal under a host name. Browsers treat that differently from 127.0.0.1: without HTTPS they send
// no Sec-Fetch headers and offer fewer APIs.
type proxy struct {
	url string

	mu   sync.Mutex // guards the fields below
	next http.Handler
	cut  func()
}

func newProxy(t *testing.T, start func(http.Handler) *httptest.Server, backend string) *proxy {
	p := &proxy{cut: func() {}}
	p.route(backend)
	server := start(http.StripPrefix("/metal", p))
	t.Cleanup(func() { p.route(""); server.Close() })
	p.url = named(server.URL, "proxy.test") + "/metal"
	return p
}

// named gives one of the test's servers a name that the browser maps back to loopback.
func named(address, host string) string { return strings.Replace(address, "127.0.0.1", host, 1) }

// route breaks all open requests and WebSockets and sends new ones to another backend. With "" they get 502.
func (p *proxy) route(backend string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.cut()
	target, _ := url.Parse(backend)
	forward := httputil.NewSingleHostReverseProxy(target)
	forward.ErrorLog = log.New(io.Discard, "", 0)
	ctx, cancel := context.WithCancel(context.Background())
	p.cut = cancel
	p.next = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { forward.ServeHTTP(w, r.WithContext(ctx)) })
}

// answer makes the proxy itself answer one path, until the next call of route.
func (p *proxy) answer(path string, status int, body string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	mux := http.NewServeMux()
	mux.Handle("/", p.next)
	mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	})
	p.next = mux
}

func (p *proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	next := p.next
	p.mu.Unlock()
	next.ServeHTTP(w, r)
}
