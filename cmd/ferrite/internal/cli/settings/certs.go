// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"crypto/tls"
	"net/url"
	"slices"

	"ferrite/cluster/certs"
	"ferrite/cluster/conductor"
	"ferrite/internal/config"
)

// issued gives the current certificate from tls_ca_key. It follows changes of the authority's files.
func issued(s *config.Config, r certs.Request) (func() *tls.Config, error) {
	r.Lifetime = s.Duration("tls_cert_lifetime")
	f, err := watch("the certificate authority", func(files []string) (*certs.Renewing, error) {
		authority, err := certs.ReadAuthority(files[0], files[1])
		if err != nil {
			return nil, err
		}
		return authority.Renewing(r)
	}, s.String("tls_ca"), s.String("tls_ca_key"))
	if err != nil {
		return nil, err
	}
	return func() *tls.Config { return f.get().TLS() }, nil
}

// issuedAPICertificate applies api_tls_auto. The certificate covers every name of the API and the boot server that the settings mention.
func issuedAPICertificate(s *config.Config, c *conductor.Config) error {
	if !s.IssuesAPICertificate() {
		return nil
	}
	hosts := append(reachedAt(c.Cluster), c.Name, "localhost") // tls_ca requires gossip_listen, so Cluster is set
	for _, address := range []string{OwnAPI(s), c.PublicEndpoint, s.String("agent_api_url"), BootTLSURL(s)} {
		if u, err := url.Parse(address); err == nil && u.Hostname() != "" && !slices.Contains(hosts, u.Hostname()) {
			hosts = append(hosts, u.Hostname())
		}
	}
	current, err := issued(s, certs.Request{Name: c.Name, Hosts: hosts})
	if err != nil {
		return err
	}
	c.APITLS = &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		return certs.Shown(current()), nil
	}}
	return nil
}
