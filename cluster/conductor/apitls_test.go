// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTheAPIKeepsToItsOldestVersionOfTLS(t *testing.T) {
	t.Parallel()
	shown := httptest.NewTLSServer(http.NotFoundHandler())
	defer shown.Close()
	cfg := settings(t)
	cfg.APITLS, cfg.APITLSLimits.MinVersion = &tls.Config{Certificates: shown.TLS.Certificates}, "1.3"
	c := start(t, cfg)

	for version, passes := range map[uint16]bool{tls.VersionTLS12: false, tls.VersionTLS13: true} {
		conn, err := tls.Dial("tcp", strings.TrimPrefix(c.APIURL(), "https://"), &tls.Config{InsecureSkipVerify: true, MaxVersion: version})
		if err == nil {
			conn.Close()
		}
		assert.Equal(t, passes, err == nil, "version %x: %v", version, err)
	}
}
