// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/url"
	"os"
	"slices"

	"ferrite/cluster/conductor"
	"ferrite/deploy/boot"
	"ferrite/internal/config"
	"ferrite/internal/text/textfile"
)

// systemBundles are where the families of Debian, Red Hat, SUSE and Alpine keep the public certificate authorities.
var systemBundles = []string{"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"}

// PublicBundle returns this host's file of public certificate authorities, or "". SSL_CERT_FILE comes last, because sites use it to
// name a private authority alone.
func PublicBundle() string {
	for _, file := range append(slices.Clone(systemBundles), os.Getenv("SSL_CERT_FILE")) {
		if _, err := textfile.Certificates(file); err == nil {
			return file
		}
	}
	return ""
}

// AgentAuthorities returns what a ramdisk is given to trust: the certificates of agent.api_ca_file, and those of the public bundle,
// because the agent's cafile replaces the ramdisk's own. Keys in the files are skipped. A name may be "".
func AgentAuthorities(private, public string) (all []*x509.Certificate, err error) {
	for _, file := range []string{private, public} {
		if file == "" {
			continue
		}
		found, err := textfile.Certificates(file)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

// bootTLSSettings reads the certificate of the boot server and the authorities for ramdisks.
func bootTLSSettings(s *config.Config, c *conductor.Config) error {
	if file := s.String("boot_tls_cert"); file != "" {
		pair, err := NewCertificate("boot_tls", file, s.String("boot_tls_key"))
		if err != nil {
			return err
		}
		c.Boot.TLS.Own = &tls.Config{GetCertificate: GetCertificate(pair), MinVersion: tls.VersionTLS12}
	}
	file := s.String("agent.api_ca_file")
	if file == "" || c.Boot.Listen == "" {
		return nil
	}
	archive, err := watch("the ramdisks' list of authorities", func(files []string) ([]byte, error) {
		authorities, err := AgentAuthorities(files[0], files[1])
		if err != nil {
			return nil, err
		}
		return boot.TrustArchive(authorities)
	}, file, PublicBundle())
	if err != nil {
		return fmt.Errorf("agent.api_ca_file: %w", err)
	}
	c.Boot.AgentTrust = archive.get
	return nil
}

// BootTLSURL returns the URL of the boot server's TLS listener as far as the settings name it; "" = it depends on the client, or there is none.
func BootTLSURL(s *config.Config) string {
	host, port, err := net.SplitHostPort(s.String("boot_tls_listen"))
	if given := s.String("boot_tls_url"); given != "" || err != nil {
		return given
	}
	if u, err := url.Parse(s.String("boot_url")); err == nil && u.Hostname() != "" {
		host = u.Hostname()
	}
	if host == "" || net.ParseIP(host).IsUnspecified() {
		return ""
	}
	return "https://" + net.JoinHostPort(host, port)
}
