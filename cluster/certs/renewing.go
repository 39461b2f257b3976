// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"sync"
	"time"
)

// Renewing is a certificate that replaces itself, with a new key, after a third of its lifetime. It exists in memory only.
type Renewing struct {
	authority *Authority
	request   Request

	mu     sync.Mutex // guards the fields below
	issued time.Time
	config *tls.Config
}

// Renewing issues the first certificate and checks that peers would accept it.
func (a *Authority) Renewing(request Request) (*Renewing, error) {
	r := &Renewing{authority: a, request: request}
	if err := r.renew(time.Now()); err != nil {
		return nil, err
	}
	if _, err := r.config.Certificates[0].Leaf.Verify(x509.VerifyOptions{Roots: a.roots}); err != nil {
		return nil, fmt.Errorf("the authority in tls_ca cannot issue a valid certificate: %w; check the clock, or replace the authority (docs/guides/CLUSTER.md)", err)
	}
	return r, nil
}

// TLS returns a configuration for mutual TLS with the current certificate. The pointer changes only at a renewal.
func (r *Renewing) TLS() *tls.Config { return r.at(time.Now()) }

func (r *Renewing) at(now time.Time) *tls.Config {
	r.mu.Lock()
	defer r.mu.Unlock()
	if age := now.Sub(r.issued); age < r.request.Lifetime/3 && age > -backdate/2 {
		return r.config
	}
	if err := r.renew(now); err != nil {
		slog.Error("a certificate could not be renewed", "error", err)
	} else {
		slog.Info("certificate renewed", "hosts", r.request.Hosts, "expires", r.config.Certificates[0].Leaf.NotAfter)
	}
	return r.config
}

func (r *Renewing) renew(now time.Time) error {
	pair, err := r.authority.issue(r.request, now)
	if err != nil {
		return err
	}
	r.issued = now.Round(0) // validity follows the wall clock, which can jump
	r.config = Mutual(pair, r.authority.roots)
	return nil
}

// Mutual configures a port on which both sides present a certificate from one of the roots.
func Mutual(pair tls.Certificate, roots *x509.CertPool) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{pair}, RootCAs: roots, ClientCAs: roots, ClientAuth: tls.RequireAndVerifyClientCert,
	}
}

// Shown returns the certificate that a server presents now; nil = none.
func Shown(server *tls.Config) *tls.Certificate {
	if server == nil {
		return nil
	}
	if server.GetCertificate != nil {
		if pair, err := server.GetCertificate(&tls.ClientHelloInfo{}); err == nil && pair != nil {
			return pair
		}
	}
	if len(server.Certificates) == 0 {
		return nil
	}
	return &server.Certificates[0]
}
