// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"crypto/tls"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster"
	"ferrite/cluster/certs"
	"ferrite/httpapi"
	"ferrite/internal/config"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// newSponsor returns a member whose API has a certificate for host.
func newSponsor(t *testing.T, host string) *Sponsor {
	t.Helper()
	dir := t.TempDir()
	cert, key, err := certs.NewAuthority()
	require.NoError(t, err)
	require.NoError(t, writeHost(dir, dir, "", map[string]string{}, map[string][]byte{"tls_ca": cert, "tls_ca_key": key}))
	ca, err := certs.ReadAuthority(filepath.Join(dir, "ca.pem"), filepath.Join(dir, "ca.key"))
	require.NoError(t, err)
	api, err := ca.Renewing(certs.Request{Name: "c1", Hosts: []string{host}, Lifetime: time.Hour})
	require.NoError(t, err)
	store := memory.New(memory.Options{})
	t.Cleanup(func() { _ = store.Close() })
	return &Sponsor{
		Name: "c1", Store: store, TLS: &tls.Config{Certificates: api.TLS().Certificates},
		View: func() *cluster.View {
			return cluster.NewView(1, []cluster.Member{{Name: "c1", Gossip: "10.0.0.1:7946"}})
		},
		Keys:     func() [][]byte { return [][]byte{make([]byte, 32)} },
		Settings: func() map[string]string { return map[string]string{"gossip_listen": "10.0.0.1:7946"} },
	}
}

func newToken(t *testing.T, s *Sponsor, ttl time.Duration) token {
	t.Helper()
	made, err := s.CreateToken(t.Context(), ttl, httpapi.JoinCreator{})
	require.NoError(t, err)
	parsed, err := parseToken(made.Token + "\r\n")
	require.NoError(t, err)
	return parsed
}

func anyOrigin(httpapi.JoinOrigin) error { return nil }

func TestATokenWorksOnce(t *testing.T) { // A4
	s := newSponsor(t, "10.0.0.1")
	r := httpapi.JoinRequest{Secret: newToken(t, s, time.Hour).secret, Name: "c2", Address: "10.0.0.2"}
	record, _ := s.Store.Get(persistence.JoinTokensKey)
	assert.NotContains(t, string(record.Value.([]byte)), r.Secret)
	var granted atomic.Int32
	var all sync.WaitGroup
	for range 16 {
		all.Go(func() {
			if g, _ := s.Redeem(t.Context(), r, anyOrigin); len(g.Files) > 0 {
				granted.Add(1)
			}
		})
	}
	all.Wait()
	assert.EqualValues(t, 1, granted.Load())

	r = httpapi.JoinRequest{Secret: newToken(t, s, time.Hour).secret, Name: "c3", Address: "10.0.0.3"}
	g, err := s.Redeem(t.Context(), r, anyOrigin)
	require.NoError(t, err)
	assert.Equal(t, "10.0.0.1:7946,10.0.0.2:7946", g.Settings["join"], "c2 is a peer before it gossips")

	r.Secret = newToken(t, s, -time.Minute).secret
	_, err = s.Redeem(t.Context(), r, anyOrigin)
	require.ErrorContains(t, err, "expired")
}

func TestTheTokenGoesOnlyToItsCluster(t *testing.T) {
	ours, other, misnamed := newSponsor(t, "127.0.0.1"), newSponsor(t, "127.0.0.1"), newSponsor(t, "c1")
	other.TLS.Certificates[0].Certificate[1] = ours.TLS.Certificates[0].Certificate[1] // a chain with the wrong authority
	for want, row := range map[string]struct{ issuer, server *Sponsor }{
		"does not match the token": {ours, misnamed},
		"unknown authority":        {ours, other},
		"IP SANs":                  {misnamed, misnamed},
	} {
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the token was sent") }))
		server.TLS = row.server.TLS
		server.StartTLS()
		n := Newcomer{Host: Host{Name: "c2"}, URL: server.URL, Token: newToken(t, row.issuer, time.Hour).text(), DataDir: t.TempDir()}
		_, err := n.Join(t.Context())
		server.Close()
		require.ErrorContains(t, err, want)
		left, _ := os.ReadDir(n.DataDir)
		assert.Empty(t, left)
	}
}

func TestASettingThatMayBeABooleanTravelsAsAFileOnlyIfItNamesOne(t *testing.T) {
	ca := filepath.Join(t.TempDir(), "ca.pem")
	require.NoError(t, os.WriteFile(ca, []byte("authority"), 0o600))
	g, err := inherit(map[string]string{"webserver_verify_ca": ca, "oci.verify_ca": "false"}, "10.0.0.1", Host{"c2", "10.0.0.2"})
	require.NoError(t, err)
	assert.Equal(t, map[string][]byte{"webserver_verify_ca": []byte("authority")}, g.Files)
	assert.Equal(t, "false", g.Settings["oci.verify_ca"])
}

func TestInheritedSettings(t *testing.T) {
	g, err := inherit(map[string]string{
		"name": "c1", "api_tls_key": "/etc/own.key", "api_listen": "0.0.0.0:6385", "gossip_listen": "0.0.0.0:7946",
		"nats_listen": "127.0.0.1:4222", "boot_listen": "10.0.0.1:8080", "tftp_listen": "10.9.0.1:69",
		"boot_url": "http://10.0.0.1/boot", "public_endpoint": "https://10.0.0.11", "ipmi.rate": "7",
	}, "10.0.0.1", Host{"c2", "fd00::2"})
	require.NoError(t, err)
	assert.Equal(t, map[string]string{
		"name": "c2", "api_tls_auto": "true", "api_listen": "0.0.0.0:6385", "gossip_listen": "[fd00::2]:7946",
		"nats_listen": "127.0.0.1:4222", "boot_listen": "[fd00::2]:8080",
		"boot_url": "http://[fd00::2]/boot", "public_endpoint": "https://10.0.0.11", "ipmi.rate": "7",
	}, g.Settings)
	assert.Equal(t, []string{"tftp_listen"}, g.Omitted)
	for _, key := range slices.Concat(hostOnly, clusterPorts, ownURLs, slices.Collect(maps.Keys(fileNames))) {
		_, known := config.Find(key)
		assert.True(t, known, key)
	}
}

func TestARefusedJoinRemovesOnlyItsOwnFolder(t *testing.T) {
	s := newSponsor(t, "127.0.0.1")
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.TLS = s.TLS
	server.StartTLS()
	defer server.Close()
	existing, missing := t.TempDir(), filepath.Join(t.TempDir(), "data")
	for _, dir := range []string{existing, missing} {
		_, err := Newcomer{URL: server.URL, Token: newToken(t, s, time.Hour).text(), DataDir: dir}.Join(t.Context())
		require.ErrorContains(t, err, "HTTP 404")
	}
	assert.DirExists(t, existing)
	assert.NoDirExists(t, missing)
}
