// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAnAgentMustSpeakTheTLSOfTheSettings(t *testing.T) {
	crt := certificate(t, time.Now(), time.Now(), false, nil)
	for _, row := range []struct {
		ours     TLS
		theirs   uint16
		connects bool
	}{
		{TLS{}, tls.VersionTLS12, true},
		{TLS{MinVersion: "1.3"}, tls.VersionTLS12, false},
		{TLS{MinVersion: "1.3"}, tls.VersionTLS13, true},
		{TLS{Ciphers: "ECDHE+AESGCM"}, tls.VersionTLS12, true},
		{TLS{Ciphers: "ECDHE+RSA"}, tls.VersionTLS12, false}, // agents have ECDSA keys
		{TLS{Ciphers: "ECDHE+RSA"}, tls.VersionTLS13, true},
	} {
		require.NoError(t, row.ours.Validate())

		s := httptest.NewUnstartedServer(http.HandlerFunc(answerSynced))
		s.Config.ErrorLog = quiet()
		s.TLS = &tls.Config{Certificates: []tls.Certificate{crt}, MinVersion: row.theirs, MaxVersion: row.theirs}
		s.StartTLS()
		t.Cleanup(s.Close)

		cfg := Defaults()
		cfg.TLS = row.ours
		agents := New(cfg)
		t.Cleanup(agents.Close)

		_, err := at(t, agents, Address{URL: s.URL, Certificate: text(crt)}).Tell(t.Context(), "standby.sync", nil, nil)
		assert.Equal(t, row.connects, err == nil, "%+v: %v", row, err)
	}

	require.ErrorContains(t, TLS{MinVersion: "1.1"}.Validate(), "wanted 1.2 or 1.3")
	require.ErrorContains(t, TLS{Ciphers: "strong"}.Validate(), "agent.tls_ciphers")
}
