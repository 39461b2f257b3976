// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"time"
)

// Expiry is when a conductor's certificate chain expires.
type Expiry struct {
	At        time.Time // zero = there is no certificate
	Authority bool      // the CA or an intermediate certificate expires first
}

// ExpiryOf returns the expiry of a conductor's own certificate.
func ExpiryOf(c *tls.Config) Expiry {
	if c == nil || len(c.Certificates) == 0 {
		return Expiry{}
	}
	leaf, between, err := parsed(c.Certificates[0])
	if err != nil {
		return Expiry{}
	}
	chains, err := leaf.Verify(x509.VerifyOptions{Roots: c.RootCAs, Intermediates: between, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}})
	if err != nil { // it has expired
		return Expiry{At: leaf.NotAfter}
	}
	return earliest(chains)
}

// expiryOn returns the expiry of the peer's certificate.
func expiryOn(c net.Conn) Expiry {
	over, ok := c.(*tls.Conn)
	if !ok {
		return Expiry{}
	}
	return earliest(over.ConnectionState().VerifiedChains)
}

// earliest returns the expiry of the longest-lived chain. A chain expires with its first expiring certificate.
func earliest(chains [][]*x509.Certificate) (last Expiry) {
	for _, chain := range chains {
		e := Expiry{At: chain[0].NotAfter}
		for _, c := range chain[1:] {
			if c.NotAfter.Before(e.At) {
				e = Expiry{At: c.NotAfter, Authority: true}
			}
		}
		if e.At.After(last.At) {
			last = e
		}
	}
	return last
}

// parsed returns a key pair's leaf and intermediate certificates.
func parsed(pair tls.Certificate) (leaf *x509.Certificate, between *x509.CertPool, err error) {
	between = x509.NewCertPool()
	for i, der := range pair.Certificate {
		x, err := x509.ParseCertificate(der)
		switch {
		case err != nil:
			return nil, nil, err
		case i == 0:
			leaf = x
		default:
			between.AddCert(x)
		}
	}
	return leaf, between, nil
}
