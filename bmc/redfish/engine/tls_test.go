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

	"ferrite/node/inventory/health"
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
	var c Client
	c.place.Host = "192.0.2.1"
	check := func(listed *x509.Certificate, shown ...*x509.Certificate) error {
		roots := x509.NewCertPool()
		roots.AddCert(listed)
		return c.verify(tls.ConnectionState{PeerCertificates: shown}, roots)
	}

	factory := issue("idrac-ABC1234", time.Hour)
	require.NoError(t, check(factory, factory))
	require.EqualValues(t, factory.NotAfter.Unix(), c.expiry())

	signed := issue("other", time.Hour, "other.example")
	require.NoError(t, check(signed, signed))
	require.ErrorAs(t, check(factory, signed, factory), &x509.HostnameError{})
	require.ErrorAs(t, check(signed, factory, signed), &x509.UnknownAuthorityError{})

	expired := issue("idrac-ABC1234", -time.Hour)
	require.ErrorContains(t, check(expired, expired), "expired")
	require.Equal(t, health.ExpiredCertificate, causeOf(check(expired, expired)))
	require.Equal(t, health.UntrustedCertificate, causeOf(check(signed, factory)))
}

func TestWhenACertificateIsDue(t *testing.T) {
	type chains = [][]*x509.Certificate
	days := func(age, left int) *x509.Certificate {
		return &x509.Certificate{NotBefore: time.Now().AddDate(0, 0, -age), NotAfter: time.Now().AddDate(0, 0, left)}
	}
	isDue := func(verified chains) bool {
		var c Client
		c.noteValidity(verified)
		return c.expiry() != 0
	}

	require.False(t, isDue(nil), "unverified")
	require.False(t, isDue(chains{{days(300, 31)}}))
	require.True(t, isDue(chains{{days(300, 29)}}))
	require.False(t, isDue(chains{{days(4, 3)}}), "short-lived")
	require.True(t, isDue(chains{{days(1, 300), days(3000, 9)}}), "its authority")
	require.False(t, isDue(chains{{days(1, 300), days(1, 900)}, {days(1, 300), days(3000, 9)}}), "a renewed authority")
}
