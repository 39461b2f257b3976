// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"crypto/tls"
	"fmt"

	"ferrite/internal/ciphers"
)

// TLS restricts the connections to agents. They get it at their lookup, and newer ones apply it to their downloads too.
type TLS struct {
	MinVersion string `setting:"agent.tls_minimum_version"` // "" = 1.2
	Ciphers    string `setting:"agent.tls_ciphers"`         // an OpenSSL list, for TLS 1.2; "" = the defaults
}

var tlsVersions = map[string]uint16{"": tls.VersionTLS12, "1.2": tls.VersionTLS12, "1.3": tls.VersionTLS13}

// Validate names a setting with which an agent would fail to start.
func (t TLS) Validate() error {
	if tlsVersions[t.MinVersion] == 0 {
		return fmt.Errorf("agent.tls_minimum_version is %q: wanted 1.2 or 1.3", t.MinVersion)
	}
	if t.Ciphers != "" && ciphers.Suites(t.Ciphers) == nil {
		return fmt.Errorf("agent.tls_ciphers is %q: wanted an OpenSSL list with a suite that Ferrite has, like ECDHE+AESGCM", t.Ciphers)
	}
	return nil
}

func (t TLS) client(host string) *tls.Config {
	return &tls.Config{ServerName: host, MinVersion: tlsVersions[t.MinVersion], CipherSuites: ciphers.Suites(t.Ciphers)}
}
