// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package trust

import (
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAReloadReadsTheAuthoritiesAgain(t *testing.T) {
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.EnableHTTP2 = true
	server.StartTLS()
	defer server.Close()
	authority := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})

	own, host := filepath.Join(t.TempDir(), "ca.pem"), filepath.Join(t.TempDir(), "ca.pem")
	t.Setenv("SSL_CERT_FILE", host)
	for file, source := range map[string]Source{own: File(own), host: File("")} {
		Reload()
		client := http.Client{Transport: Follow(&http.Transport{}, source)}
		get := func() error {
			answer, err := client.Get(server.URL)
			if err != nil {
				return err
			}
			return answer.Body.Close()
		}
		require.ErrorContains(t, get(), "unknown authority")

		require.NoError(t, os.WriteFile(file, authority, 0o600))
		Reload()
		require.NoError(t, get())
		require.NoError(t, os.Remove(file))
	}

	Reload()
	_, err := server.Certificate().Verify(x509.VerifyOptions{Roots: System()})
	require.Error(t, err, "a removed authority")
}

func TestABundleOfJoinedFilesKeepsTheCertificateBehindAMark(t *testing.T) {
	server := httptest.NewTLSServer(http.NotFoundHandler())
	defer server.Close()
	authority := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	file := filepath.Join(t.TempDir(), "ca.pem")
	require.NoError(t, os.WriteFile(file, append([]byte("# joined\n\uFEFF"), authority...), 0o600))

	roots, err := Read(file)
	require.NoError(t, err)
	_, err = server.Certificate().Verify(x509.VerifyOptions{Roots: roots})
	require.NoError(t, err)
}
