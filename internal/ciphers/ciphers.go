// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ciphers

import (
	"crypto/tls"
	"slices"
	"strings"
)

var opensslSpelling = strings.NewReplacer("TLS_RSA_WITH_", "", "TLS_", "", "WITH_", "", "AES_", "AES", "CBC_", "", "POLY1305_SHA256", "POLY1305", "_", "-")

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
		for part, alias := range map[string]string{"GCM": "AESGCM", "AES": "AES", "ECDHE": "EECDH"} {
			if strings.Contains(name, part) {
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
