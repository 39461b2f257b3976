// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ciphers

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"slices"
	"strings"
)

var opensslSpelling = strings.NewReplacer("TLS_RSA_WITH_", "", "TLS_", "", "WITH_", "", "AES_", "AES", "CBC_", "", "POLY1305_SHA256", "POLY1305", "_", "-")

// aliases are OpenSSL's words for the suites that have a part in Go's name. "$" is the end of the name.
var aliases = map[string]string{"GCM": "AESGCM", "AES": "AES", "ECDHE": "EECDH", "TLS_RSA_": "kRSA", "_CBC_": "CBC", "_SHA$": "SHA1"}

var versions = map[string]uint16{"": tls.VersionTLS12, "1.2": tls.VersionTLS12, "1.3": tls.VersionTLS13}

// Limits are the values of Ironic's pairs of options tls_minimum_version and tls_ciphers.
type Limits struct {
	MinVersion string // "" = 1.2
	Ciphers    string // an OpenSSL list, for TLS 1.2; "" = Go's defaults
}

// Validate names the setting that cannot be applied. prefix begins the names of both.
func (l Limits) Validate(prefix string) error {
	if versions[l.MinVersion] == 0 {
		return fmt.Errorf("%stls_minimum_version is %q: wanted 1.2 or 1.3", prefix, l.MinVersion)
	}
	if l.Ciphers != "" && Suites(l.Ciphers) == nil {
		return fmt.Errorf("%stls_ciphers is %q: wanted an OpenSSL list with a suite that Ferrite has, like ECDHE+AESGCM", prefix, l.Ciphers)
	}
	return nil
}

// Apply returns a copy of c that keeps to valid limits, or c itself if there are none. nil stands for Go's defaults.
func (l Limits) Apply(c *tls.Config) *tls.Config {
	if l == (Limits{}) {
		return c
	}
	c = cmp.Or(c.Clone(), &tls.Config{})
	c.MinVersion, c.CipherSuites = versions[l.MinVersion], Suites(l.Ciphers)
	return c
}

// Suites returns the suites up to TLS 1.2 that an OpenSSL cipher list selects. It understands names of suites, their parts
// (ECDHE+AESGCM), ALL, DEFAULT, HIGH and exclusions. RC4 and 3DES are never selected.
func Suites(list string) (ids []uint16) {
	if list == "" {
		return nil
	}
	rules := strings.FieldsFunc(list, func(r rune) bool { return strings.ContainsRune(":, @", r) })
	for _, suite := range slices.Concat(tls.CipherSuites(), tls.InsecureCipherSuites()) {
		name := opensslSpelling.Replace(suite.Name)
		words := append(strings.Split(name, "-"), name, suite.Name, "ALL", "DEFAULT", "HIGH")
		for part, alias := range aliases {
			if strings.Contains(suite.Name+"$", part) {
				words = append(words, alias)
			}
		}
		wanted, banned := false, slices.Contains(words, "RC4") || slices.Contains(words, "3DES")
		for _, rule := range rules {
			if !slices.ContainsFunc(strings.Split(strings.TrimLeft(rule, "!-"), "+"), func(w string) bool { return !slices.Contains(words, w) }) {
				wanted, banned = rule[0] != '-', banned || rule[0] == '!'
			}
		}
		if wanted && !banned && !slices.Contains(suite.SupportedVersions, tls.VersionTLS13) {
			ids = append(ids, suite.ID)
		}
	}
	return ids
}
