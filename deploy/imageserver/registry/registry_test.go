// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package registry

import (
	"encoding/base64"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/deploy/imageserver"
	"ferrite/deploy/imageserver/registry/registrytest"
	"ferrite/internal/netutil/urlhosts"
)

// serve returns the host and port of a server with TLS.
func serve(t *testing.T, h http.HandlerFunc) string {
	s := httptest.NewUnstartedServer(h)
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.StartTLS()
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

// newClient trusts any certificate, and has the site's login site:hush for some hosts.
func newClient(t *testing.T, cfg Config, hosts ...string) *Client {
	t.Helper()
	servers, err := imageserver.New(imageserver.Config{VerifyCA: "false", Strategy: "http_basic", User: "site", Password: "hush", Hosts: hosts})
	require.NoError(t, err)
	c, err := New(cfg, servers)
	require.NoError(t, err)
	t.Cleanup(c.Close)
	return c
}

func TestTheDiskIsChosenByArchitectureAndType(t *testing.T) {
	t.Parallel()
	reg, entry := registrytest.New(""), registrytest.Entry
	disk := func(name string) string { return reg.Disk(name, []byte(name)) }
	container := reg.Container("container")
	index := reg.Index("all", entry(container, "amd64", ""), entry(disk("hyperv"), "x86_64", "hyperv"), entry(disk("arm"), "aarch64", "qemu"),
		entry(disk("qemu"), "x86_64", "qemu"), entry(disk("applehv"), "x86_64", "applehv"))
	reg.Index("built", entry(disk("attestation"), "unknown", ""), entry(container, "amd64", ""), entry(container, "arm64", ""))
	reg.Index("untyped", entry(reg.Manifest("two", `"layers":[{},{}]`), "", ""), entry(disk("latest"), "", ""))
	reg.Index("escapes", entry("../../x", "", ""))
	reg.Manifest("undigested", `"layers":[{"digest":"sha256:../x","size":1}]`)
	forged := registrytest.Digest([]byte("another"))
	reg.Disk(forged, []byte("forged"))
	reg.Index("forges", entry(forged, "", "raw"))
	reg.Put("manifests/page", []byte("<html>"))
	reg.Put("manifests/huge", make([]byte, maxManifest+1))
	base, c := "oci://"+serve(t, reg.ServeHTTP)+"/os/disk", newClient(t, Config{})
	for _, row := range []struct {
		name           string
		wanted         Wanted
		layer, refusal string
	}{
		{name: "", layer: "latest"},
		{name: ":qemu", layer: "qemu"},
		{name: ":moved@" + disk("arm"), layer: "arm"},
		{name: ":all", wanted: Wanted{Arch: "amd64"}, layer: "qemu"},
		{name: ":all", wanted: Wanted{Arch: "x86_64", Raw: true}, layer: "applehv"},
		{name: "@" + index, wanted: Wanted{Arch: "arm64", Raw: true}, layer: "arm"},
		{name: ":untyped", wanted: Wanted{Arch: "x86_64"}, layer: "latest"},
		{name: ":all", refusal: "set cpu_arch"},
		{name: ":all", wanted: Wanted{Arch: "ppc64le"}, refusal: `no entry for cpu_arch "ppc64le"`},
		{name: ":container", refusal: ErrContainer.Error()},
		{name: ":built", refusal: ErrContainer.Error()},
		{name: ":two", refusal: "has 2 layers"},
		{name: ":escapes", refusal: "without a valid digest"},
		{name: ":undigested", refusal: "no SHA-256 or SHA-512 digest"},
		{name: "@" + forged, refusal: "wanted " + forged},
		{name: ":forges", refusal: "wanted " + forged},
		{name: ":page", refusal: "neither an OCI manifest nor an index"},
		{name: ":huge", refusal: "more than 4 MiB"},
		{name: ":typo", refusal: "404 Not Found"},
		{name: "/../x?y", refusal: "wanted a URL like"},
	} {
		got, err := c.Resolve(t.Context(), Ref{URL: base + row.name}, row.wanted)
		if row.refusal != "" {
			require.ErrorContains(t, err, row.refusal, row)
			continue
		}
		require.NoError(t, err, row)
		assert.Equal(t, Disk{Manifest: disk(row.layer), Layer: registrytest.Digest([]byte(row.layer)), Size: int64(len(row.layer))}, got, row)
	}
}

func TestEachFormOfALoginIsTakenAndEachCallChecksIt(t *testing.T) {
	t.Parallel()
	reg := registrytest.New("site:hush")
	reg.Disk("9", []byte("disk"))
	host, encoded := serve(t, reg.ServeHTTP), base64.StdEncoding.EncodeToString([]byte("site:hush"))
	file := func(host, auth string) Config {
		name := filepath.Join(t.TempDir(), "auth.json")
		require.NoError(t, os.WriteFile(name, fmt.Appendf(nil, `{"auths":{%q:{"auth":%q}}}`, host, auth), 0o600))
		return Config{LoginsFile: name}
	}
	plain := newClient(t, Config{})
	for i, row := range []struct {
		client          *Client
		secret, refusal string
	}{
		{plain, "site:hush", ""},
		{plain, encoded + "\n", ""},
		{plain, "site:hush2", "401 Unauthorized: check the name and the login"},
		{plain, "", "set image_pull_secret"},
		{plain, "hush", "the login at its registry has failed"},
		{newClient(t, Config{}, host), "", ""},
		{newClient(t, Config{}, host), "site:hush2", "401"},
		{newClient(t, Config{}, "127.0.0.1"), "", "401"},
		{newClient(t, file(host, encoded)), "", ""},
		{newClient(t, file("127.0.0.1", encoded)), "", "401"},
		{newClient(t, file(host, base64.StdEncoding.EncodeToString([]byte("hush")))), "", "oci.authentication_config cannot be read"},
	} {
		_, err := row.client.Resolve(t.Context(), Ref{"oci://" + host + "/os:9", row.secret}, Wanted{})
		if row.refusal == "" {
			require.NoError(t, err, i)
			continue
		}
		require.ErrorContains(t, err, row.refusal, i)
		assert.NotContains(t, err.Error(), "hush", i)
		assert.False(t, Temporary(err), i)
	}
}

func TestALoginGoesToTheTokenServiceAndFollowsNoRedirect(t *testing.T) {
	t.Parallel()
	reg := registrytest.New("")
	reg.Disk("9", []byte("disk"))
	var leaked, issued atomic.Int32
	var storeHost atomic.Value
	store := serve(t, func(w http.ResponseWriter, r *http.Request) { // it asks for a login, too
		if r.Header.Get("Authorization")+r.Header.Get("Referer") != "" {
			leaked.Add(1)
		}
		if strings.Contains(r.URL.Path, "/greedy/") {
			w.Header().Set("WWW-Authenticate", fmt.Sprintf(`Bearer realm="https://%s/token"`, storeHost.Load()))
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		reg.ServeHTTP(w, r)
	})
	storeHost.Store(store)
	tokens := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "hush" || !strings.HasSuffix(r.FormValue("scope"), ":pull") {
			http.Error(w, `{"errors":[{"code":"DENIED","message":"not `+password+`"}]}`, http.StatusUnauthorized)
			return
		}
		issued.Add(1)
		fmt.Fprint(w, `{"token":"granted"}`)
	})
	host := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer granted" {
			w.Header().Set("WWW-Authenticate", `Bearer realm="https://`+tokens+`/token",service="test"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		http.Redirect(w, r, "https://"+store+r.URL.Path+"?signature=hush", http.StatusTemporaryRedirect)
	})
	resolve := func(c *Client, name, secret string) error {
		_, err := c.Resolve(t.Context(), Ref{"oci://" + host + name, secret}, Wanted{})
		assert.NotContains(t, fmt.Sprint(err), "hush")
		return err
	}
	for _, secret := range []string{"me:hush", ":hush", "hush"} {
		require.NoError(t, resolve(newClient(t, Config{}), "/os:9", secret))
	}
	require.NoError(t, resolve(newClient(t, Config{}, host, tokens), "/os:9", ""))
	require.ErrorContains(t, resolve(newClient(t, Config{}), "/greedy/os:9", "me:hush"), "401")
	require.ErrorContains(t, resolve(newClient(t, Config{}), "/os:9", "me:hush2"), "401")
	require.ErrorIs(t, resolve(newClient(t, Config{ProjectHosts: []string{host, tokens}}), "/os:9", "me:hush"), urlhosts.ErrNotListed)
	assert.Zero(t, leaked.Load())

	issued.Store(0)
	require.ErrorContains(t, resolve(newClient(t, Config{}, host), "/os:9", ""), "401", "the token service is not listed")
	require.ErrorContains(t, resolve(newClient(t, Config{}, tokens), "/os:9", ""), "401", "the registry is not listed")
	require.ErrorIs(t, resolve(newClient(t, Config{ProjectHosts: []string{host, store}}), "/os:9", "me:hush"), urlhosts.ErrNotListed)
	assert.Zero(t, issued.Load())
}

func TestPlainHTTPAndUnknownAuthoritiesNeedASetting(t *testing.T) {
	t.Parallel()
	reg := registrytest.New("")
	reg.Disk("9", []byte("disk"))
	plain := httptest.NewServer(reg)
	defer plain.Close()
	resolve := func(cfg Config, host string) error {
		_, err := newClient(t, cfg).Resolve(t.Context(), Ref{URL: "oci://" + host + "/os:9"}, Wanted{})
		return err
	}
	require.ErrorContains(t, resolve(Config{}, plain.Listener.Addr().String()), "oci.permit_fallback_to_http_transport")
	require.NoError(t, resolve(Config{PlainHTTP: true}, plain.Listener.Addr().String()))
	require.ErrorContains(t, resolve(Config{VerifyCA: "true", PlainHTTP: true}, serve(t, reg.ServeHTTP)), "unknown authority")
}
