// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"net"
	"time"

	"ferrite/internal/text/textfile"
	"ferrite/persistence/raftstore"
)

const (
	authorityYears = 20
	// backdate lets a host whose clock is behind accept a new certificate.
	backdate = 24 * time.Hour
)

// NewAuthority creates the certificate and key of an authority, in PEM.
func NewAuthority() (cert, key []byte, err error) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	now := time.Now()
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: "Ferrite cluster " + rand.Text()[:8]},
		NotBefore: now.Add(-backdate), NotAfter: now.AddDate(authorityYears, 0, 0),
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
	}
	if cert, err = x509.CreateCertificate(rand.Reader, template, template, private.Public(), private); err != nil {
		return nil, nil, err
	}
	if key, err = x509.MarshalPKCS8PrivateKey(private); err != nil {
		return nil, nil, err
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), nil
}

// Authority signs certificates.
type Authority struct {
	cert  *x509.Certificate
	key   crypto.PrivateKey
	roots *x509.CertPool
}

// ReadAuthority trusts every certificate in certFile, and signs with the one that matches keyFile. The file holds two while an
// operator replaces the authority.
func ReadAuthority(certFile, keyFile string) (*Authority, error) {
	all, err := textfile.Certificates(certFile)
	if err != nil {
		return nil, fmt.Errorf("tls_ca: %w", err)
	}
	key, err := textfile.Read(keyFile)
	if err != nil {
		return nil, fmt.Errorf("tls_ca_key: %w", err)
	}
	a := &Authority{roots: x509.NewCertPool()}
	for _, cert := range all {
		a.roots.AddCert(cert)
		pair, err := tls.X509KeyPair(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Raw}), key)
		if err == nil && cert.IsCA && (a.cert == nil || cert.NotAfter.After(a.cert.NotAfter)) {
			a.cert, a.key = cert, pair.PrivateKey
		}
	}
	if a.cert == nil {
		return nil, fmt.Errorf("tls_ca_key %s matches no authority in tls_ca %s: wanted that authority's private key in PEM, without a passphrase", keyFile, certFile)
	}
	return a, nil
}

// Expires is when the authority, and every certificate from it, stops being valid.
func (a *Authority) Expires() time.Time { return a.cert.NotAfter }

// Request describes a certificate.
type Request struct {
	Name     string
	Hosts    []string // IP addresses and DNS names
	Lifetime time.Duration
	Peer     bool // it also authenticates this conductor as a client of the others
}

// issue creates a key and its certificate. The chain includes the authority, because join tokens pin it.
func (a *Authority) issue(r Request, now time.Time) (tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, err
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: r.Name}, NotBefore: now.Add(-backdate), NotAfter: now.Add(r.Lifetime),
		BasicConstraintsValid: true, KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	template.Subject.OrganizationalUnit = []string{raftstore.RenewalUnit + (r.Lifetime / 3).String()}
	if r.Peer {
		template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageClientAuth)
	}
	for _, host := range r.Hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, a.cert, key.Public(), a.key)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("issuing a certificate for %v: %w", r.Hosts, err)
	}
	leaf, err := x509.ParseCertificate(der)
	return tls.Certificate{Certificate: [][]byte{der, a.cert.Raw}, PrivateKey: key, Leaf: leaf}, err
}
