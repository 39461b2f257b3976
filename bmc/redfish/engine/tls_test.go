// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAListedCertificateNeedsNoName(t *testing.T) {
	public, key, err := ed25519.GenerateKey(rand.Reader)
	require.NoError(t, err)
	issuer := &x509.Certificate{Subject: pkix.Name{CommonName: "idrac-ABC1234"}}
	issue := func(name string, life time.Duration, alternatives ...string) *x509.Certificate {
		der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
			Subject: pkix.Name{CommonName: name}, DNSNames: alternatives, NotAfter: time.Now().Add(life),
			IsCA: true, BasicConstraintsValid: true,
		}, issuer, public, key)
		require.NoError(t, err)
		cert, err := x509.ParseCertificate(der)
		require.NoError(t, err)
		return cert
	}
	check := func(listed *x509.Certificate, shown ...*x509.Certificate) error {
		roots := x509.NewCertPool()
		roots.AddCert(listed)
		return verify(tls.ConnectionState{PeerCertificates: shown}, roots, "192.0.2.1")
	}

	factory := issue("idrac-ABC1234", time.Hour)
	require.NoError(t, check(factory, factory))

	signed := issue("other", time.Hour, "other.example")
	require.NoError(t, check(signed, signed))
	require.ErrorAs(t, check(factory, signed, factory), &x509.HostnameError{})
	require.ErrorAs(t, check(signed, factory, signed), &x509.UnknownAuthorityError{})

	expired := issue("idrac-ABC1234", -time.Hour)
	require.ErrorContains(t, check(expired, expired), "expired")
}
