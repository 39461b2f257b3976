// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"time"
)

// authority signs a certificate for each BMC. All share one key, which exists only in this process.
type authority struct {
	key  *ecdsa.PrivateKey
	cert *x509.Certificate
}

func template(name string) *x509.Certificate {
	return &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0)}
}

func newAuthority() (*authority, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	t := template("ferrite sim")
	t.IsCA, t.BasicConstraintsValid, t.KeyUsage = true, true, x509.KeyUsageCertSign
	der, err := x509.CreateCertificate(rand.Reader, t, t, key.Public(), key)
	if err != nil {
		return nil, err
	}
	cert, err := x509.ParseCertificate(der)
	return &authority{key, cert}, err
}

// CA returns the certificate that signs those of the BMCs, in PEM.
func (s *Server) CA() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.authority.cert.Raw})
}

func (s *Server) tlsConfig(hello *tls.ClientHelloInfo) (_ *tls.Config, err error) {
	b, ca := s.at(hello.Conn.LocalAddr()), s.authority
	if h := b.handshake(); h != "" {
		return h.config(b, hello)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.certificate == nil || b.fault == NewCertificate {
		address := s.fleet.Addr(b.index).Addr()
		t := template(address.String())
		t.IPAddresses = []net.IP{address.AsSlice()}
		if b.certificate, err = x509.CreateCertificate(rand.Reader, t, ca.cert, ca.key.Public(), ca.key); err != nil {
			return nil, err
		}
	}
	cfg := &tls.Config{
		Certificates: []tls.Certificate{{Certificate: [][]byte{b.certificate}, PrivateKey: ca.key}}, SessionTicketsDisabled: b.fault == NewCertificate,
		VerifyConnection: func(state tls.ConnectionState) error {
			b.mu.Lock()
			defer b.mu.Unlock()
			if !state.DidResume {
				b.stats.FullHandshakes++
			}
			return nil
		},
	}
	if s.cfg.NoTickets {
		cfg.MaxVersion = tls.VersionTLS12
		cfg.SessionTicketsDisabled = true
	}
	return cfg, nil
}
