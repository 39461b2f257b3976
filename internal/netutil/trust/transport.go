// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package trust

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"slices"
	"sync"

	"ferrite/internal/text/textfile"
)

// Source reads authorities.
type Source func() (*x509.CertPool, error)

// File returns the Source for a file of authorities; "" = the host's.
func File(path string) Source {
	return func() (*x509.CertPool, error) {
		if path == "" {
			return System(), nil
		}
		return textfile.Roots(path)
	}
}

// Transport is an http.RoundTripper whose authorities follow each Reload.
type Transport struct {
	source Source

	mu      sync.Mutex // guards the fields below
	edition *edition
	inner   *http.Transport
}

// Follow uses base as it is until the first Reload, and then a copy of it with the authorities of source.
func Follow(base *http.Transport, source Source) *Transport {
	return &Transport{source: source, inner: base}
}

// RoundTrip implements http.RoundTripper.
func (t *Transport) RoundTrip(q *http.Request) (*http.Response, error) {
	return t.newest().RoundTrip(q)
}

// CloseIdleConnections closes the connections that carry no request.
func (t *Transport) CloseIdleConnections() { t.newest().CloseIdleConnections() }

func (t *Transport) newest() *http.Transport {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := current.Load()
	if now == t.edition {
		return t.inner
	}
	roots, err := t.source()
	if err != nil { // the next request tries again
		return t.inner
	}

	next := t.inner.Clone()
	next.TLSClientConfig = cmp.Or(next.TLSClientConfig, &tls.Config{MinVersion: tls.VersionTLS12})
	next.TLSClientConfig.RootCAs = roots
	next.ForceAttemptHTTP2 = slices.Contains(next.TLSClientConfig.NextProtos, "h2") // it must speak what it offers

	t.inner.CloseIdleConnections()
	t.inner = next
	t.edition = now
	return next
}
