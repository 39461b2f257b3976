// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"crypto/tls"
	"crypto/x509"
	"hash/crc32"
	"net"
	"strings"
	"time"
)

// Expiry is when a conductor's certificate chain expires.
type Expiry struct {
	At        time.Time     // zero = there is no certificate
	Authority bool          // the CA or an intermediate certificate expires first
	Renewal   time.Duration // how often the conductor replaces it; 0 = an operator must
}

// RenewSoon is how long before its expiry a certificate needs an operator.
const RenewSoon = 30 * 24 * time.Hour

// RenewalUnit and a duration form the organizational unit of a certificate that its conductor renews.
const RenewalUnit = "renewed every "

// OnSchedule reports whether the certificate renews itself and has a whole renewal period left.
func (e Expiry) OnSchedule(now time.Time) bool { return e.Renewal > 0 && e.At.Sub(now) >= e.Renewal }

func leafExpiry(leaf *x509.Certificate) Expiry {
	e := Expiry{At: leaf.NotAfter}
	for _, unit := range leaf.Subject.OrganizationalUnit {
		if period, ok := strings.CutPrefix(unit, RenewalUnit); ok {
			e.Renewal, _ = time.ParseDuration(period) // 0 if it is none
		}
	}
	return e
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
		return leafExpiry(leaf)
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

// leafOn returns a checksum of the peer's certificate; 0 = it has none.
func leafOn(c net.Conn) uint32 {
	over, ok := c.(*tls.Conn)
	if !ok {
		return 0
	}
	return crc32.ChecksumIEEE(over.ConnectionState().PeerCertificates[0].Raw)
}

// leaf returns what leafOn finds on a new connection to this member.
func (n *Net) leaf() uint32 {
	if n.TLS == nil {
		return 0
	}
	own := n.TLS().Certificates
	if len(own) == 0 {
		return 0
	}
	return crc32.ChecksumIEEE(own[0].Certificate[0])
}

// earliest returns the expiry of the longest-lived chain. A chain expires with its first expiring certificate.
func earliest(chains [][]*x509.Certificate) (last Expiry) {
	for _, chain := range chains {
		e := leafExpiry(chain[0])
		for _, c := range chain[1:] {
			if c.NotAfter.Before(e.At) {
				e = Expiry{At: c.NotAfter, Authority: true}
			}
			if time.Until(c.NotAfter) < RenewSoon {
				e.Renewal = 0 // a renewal does not extend the authority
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
