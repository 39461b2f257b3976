// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"math/big"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestOnlyTheSameIdleAgentPassesTheProof(t *testing.T) {
	public, key, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	earlier, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	require.NoError(t, err)
	for _, c := range []struct {
		command, status, token string
		certificate            []byte // nil = the one that it serves
		want                   string
	}{
		{"execute_clean_step", "SUCCEEDED", "t", nil, ""},
		{"execute_clean_step", "RUNNING", "t", nil, "busy"},
		{"execute_deploy_step", "SUCCEEDED", "t", nil, "no part of a cleaning"},
		{"execute_clean_step", "SUCCEEDED", "another", nil, "Token invalid"},
		{"execute_clean_step", "SUCCEEDED", "t", earlier, "certificate"},
	} {
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.URL.Path == "/v1/status":
				_, _ = fmt.Fprint(w, `{"started_at":1}`)
			case r.URL.Query().Get("agent_token") != "token-t":
				http.Error(w, `{"faultstring":"Token invalid."}`, http.StatusUnauthorized)
			default:
				_, _ = fmt.Fprintf(w, `{"commands":[{"id":"1","command_name":%q,"command_status":%q}]}`, c.command, c.status)
			}
		}))
		server.Config.ErrorLog = log.New(io.Discard, "", 0)
		server.StartTLS()
		t.Cleanup(server.Close)
		if c.certificate == nil {
			c.certificate = server.Certificate().Raw
		}
		n := &node.Node{DriverInternalInfo: map[string]any{
			"agent_url": server.URL, "agent_secret_token": "token-" + c.token,
			"agent_verify_ca": string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.certificate})),
		}}
		if err := newRunner(Config{}).proveAgent(t.Context(), n); c.want == "" {
			require.NoError(t, err)
		} else {
			require.ErrorContains(t, err, c.want)
		}
	}
}
