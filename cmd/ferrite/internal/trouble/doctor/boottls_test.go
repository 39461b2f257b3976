// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/certs"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/host/doctor"
)

func TestDoctorJudgesTLSAsMachinesWill(t *testing.T) {
	dir := t.TempDir()
	write := func(name string, content []byte) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	balancer := httptest.NewTLSServer(http.NotFoundHandler()) // its certificate has an RSA key, and is for 127.0.0.1
	defer balancer.Close()
	key, err := x509.MarshalPKCS8PrivateKey(balancer.TLS.Certificates[0].PrivateKey)
	require.NoError(t, err)
	write("rsa.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: balancer.Certificate().Raw}))
	write("rsa.key", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
	other, key, err := certs.NewAuthority()
	require.NoError(t, err)
	write("other.pem", other)
	write("other.key", key)
	t.Setenv("SSL_CERT_FILE", filepath.Join(dir, "other.pem")) // for a host without a bundle of its own
	closed := httptest.NewServer(nil)
	closed.Close()

	const (
		plain  = "--boot-listen 127.0.0.1:0 "
		secure = plain + "--boot-tls-listen 127.0.0.1:6387 --boot-tls-cert DIR/rsa.pem --boot-tls-key DIR/rsa.key "
		api    = plain + "--api-tls-cert DIR/rsa.pem --api-tls-key DIR/rsa.key --agent-api-url https://127.0.0.1:6385 "
	)
	third, _, err := certs.NewAuthority()
	require.NoError(t, err)
	write("third.pem", third)
	for _, c := range []struct {
		args string
		up   bool
		want string
	}{
		{plain, false, ""},
		{api, false, ""},
		{secure + "--boot-tls-clients bmc,ipxe", false, "ok boot_tls_url"},
		{secure + "--boot-url http://boot.invalid:6386", false, "fail boot_tls_url"},
		{secure + "--boot-tls-listen :6387", false, "warn boot_tls_url"},
		{secure + "--boot-tls-clients ipxe --boot-tls-cert DIR/other.pem --boot-tls-key DIR/other.key", false, "fail boot_tls_url; warn iPXE"},
		{secure + "--boot-tls-clients agent", false, "ok boot_tls_url; warn agents trust boot_tls_url"},
		{secure + "--boot-tls-clients agent --agent-api-ca-file DIR/rsa.pem", false, "ok boot_tls_url; ok agent.api_ca_file; ok agents trust boot_tls_url"},
		{secure + "--boot-tls-url " + strings.Replace(closed.URL, "http", "https", 1), true, "warn boot_tls_url"},
		{api + "--agent-api-ca-file DIR/third.pem", false, "ok agent.api_ca_file; fail agents trust agent_api_url"},
		{api + "--agent-api-ca-file DIR/rsa.pem --kernel-append-params ipa-insecure=1", false, "warn agent.api_ca_file; ok agents trust agent_api_url"},
		{plain + "--agent-api-ca-file DIR/rsa.pem --agent-api-url " + balancer.URL, true, "ok agent.api_ca_file; ok agents trust agent_api_url"},
		{"--agent-api-ca-file DIR/rsa.pem", false, "warn agent.api_ca_file"},
	} {
		command := New(&cmdutil.Env{})
		require.NoError(t, command.ParseFlags(strings.Fields("--config= "+strings.ReplaceAll(c.args, "DIR", dir))))
		e := &examination{ctx: t.Context(), up: c.up}
		e.configuration(command)
		require.True(t, e.valid, "%s: %+v", c.args, e.findings)
		e.findings = nil
		e.bootTLS()
		var got []string
		for _, f := range e.findings {
			got = append(got, string(f.Status)+" "+f.Check)
		}
		assert.Equal(t, c.want, strings.Join(got, "; "), "%s: %+v", c.args, e.findings)
	}
	assert.Equal(t, doctor.Warn, judgeRamdiskTrust("ca.pem", "", "127.0.0.1:6386", "").Status, "no public authorities")
}
