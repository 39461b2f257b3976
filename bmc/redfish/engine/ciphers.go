// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import "ferrite/internal/netutil/ciphers"

// CipherSuites returns the suites up to TLS 1.2 that an OpenSSL cipher list selects.
func CipherSuites(list string) []uint16 { return ciphers.Suites(list) }
