// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rabbit

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"

	"ferrite/internal/netutil/trust"
	"ferrite/internal/text/textfile"
)

// tlsConfig reads the files anew, so that each connection uses renewed certificates.
func (s Settings) tlsConfig(hostname string) (*tls.Config, error) {
	cfg := &tls.Config{ServerName: hostname, MinVersion: tls.VersionTLS12}
	if s.CertFile != "" {
		pair, err := textfile.KeyPair(s.CertFile, cmp.Or(s.KeyFile, s.CertFile))
		if err != nil {
			return nil, fmt.Errorf("oslo_messaging_rabbit.ssl_cert_file and ssl_key_file: %w", err)
		}
		cfg.Certificates = []tls.Certificate{pair}
	}
	if s.CAFile == "" {
		cfg.RootCAs = trust.System()
		return cfg, nil
	}

	roots, err := textfile.Roots(s.CAFile)
	if err != nil {
		return nil, fmt.Errorf("oslo_messaging_rabbit.ssl_ca_file: %w", err)
	}
	cfg.RootCAs = roots

	// oslo.messaging checks only the issuer by default, so a site's certificates may lack the names in its URL.
	if !s.CheckName {
		cfg.InsecureSkipVerify = true
		cfg.VerifyConnection = func(state tls.ConnectionState) error { return verifyIssuer(state.PeerCertificates, roots) }
	}
	return cfg, nil
}

func verifyIssuer(chain []*x509.Certificate, roots *x509.CertPool) error {
	options := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
	for _, c := range chain[1:] {
		options.Intermediates.AddCert(c)
	}

	_, err := chain[0].Verify(options)
	return err
}
