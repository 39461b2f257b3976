// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"crypto/tls"

	"ferrite/internal/netutil/ciphers"
)

// TLS restricts the connections to agents. They get it at their lookup, and newer ones apply it to their downloads too.
type TLS struct {
	MinVersion string `setting:"agent.tls_minimum_version"` // "" = 1.2
	Ciphers    string `setting:"agent.tls_ciphers"`         // an OpenSSL list, for TLS 1.2; "" = the defaults
}

// Validate names a setting with which an agent would fail to start.
func (t TLS) Validate() error { return ciphers.Limits(t).Validate("agent.") }

func (t TLS) client(host string) *tls.Config {
	return ciphers.Limits(t).Apply(&tls.Config{ServerName: host, MinVersion: tls.VersionTLS12})
}
