// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"

	"ferrite/internal/openstack/keystone/keystonetest"
)

// TestGophercloud runs gophercloud's own acceptance packages, in the version that go.mod names, each against a fresh conductor.
func TestGophercloud(t *testing.T) {
	t.Parallel()
	t.Run("noauth", func(t *testing.T) {
		runAcceptance(t, "noauth", 7, "IRONIC_ENDPOINT="+confined(t, newSite(t))+"/v1", "OS_USERNAME=admin")
	})
	t.Run("http_basic", func(t *testing.T) {
		runAcceptance(t, "httpbasic", 8, "IRONIC_ENDPOINT="+confined(t, newBasicSite(t))+"/v1", "OS_USERNAME=admin", "OS_PASSWORD="+basicPassword)
	})
	t.Run("keystone", func(t *testing.T) {
		s, k := newKeystoneSite(t)
		k.BareMetal.Store(confined(t, s))
		runAcceptance(t, "v1", 21, "OS_AUTH_URL="+k.URL+"/v3", "OS_USERID=admin@system-id", "OS_PASSWORD="+keystonetest.Password, "OS_SYSTEM_SCOPE=all")
	})
}

const basicPassword = "open-sesame"

// newBasicSite starts a conductor with the http_basic user "admin".
func newBasicSite(t *testing.T, flags ...string) *site {
	t.Helper()
	hash, err := bcrypt.GenerateFromPassword([]byte(basicPassword), bcrypt.MinCost)
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "users")
	require.NoError(t, os.WriteFile(file, append([]byte("admin:"), hash...), 0o600))
	return newSite(t, append(flags, "--auth-strategy", "http_basic", "--htpasswd-file", file)...)
}

func runAcceptance(t *testing.T, name string, tests int, env ...string) {
	t.Helper()
	suite := filepath.Join(t.TempDir(), name)
	out, err := exec.Command("go", "test", "-c", "-vet=off", "-tags", "acceptance", "-o", suite,
		"github.com/gophercloud/gophercloud/v2/internal/acceptance/openstack/baremetal/"+name).CombinedOutput()
	require.NoError(t, err, "%s", out)
	c := exec.Command(suite, "-test.v", "-test.timeout=5m")
	c.Env = append([]string{"OS_BRANCH=master"}, env...) // nothing is inherited: a developer's shell may point at a real cloud
	out, err = c.CombinedOutput()
	require.NoError(t, err, "%s", out)
	assert.Len(t, regexp.MustCompile(`(?m)^--- PASS`).FindAll(out, -1), tests, "%s", out)
}

// confined returns a proxy to the conductor that replaces the addresses in the suite's fixtures by sockets of this test. They are
// libvirt's and Metal3's defaults, so a developer may have machines there.
func confined(t *testing.T, s *site) string {
	t.Helper()
	bmc, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	t.Cleanup(func() { _ = bmc.Close() })
	images := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(images.Close)
	local := strings.NewReplacer("192.168.122.1", "127.0.0.1", `"6230"`, `"`+strconv.Itoa(bmc.LocalAddr().(*net.UDPAddr).Port)+`"`,
		"http://172.22.0.1", images.URL, `http://127.0.0.1:17"`, images.URL+`"`)
	target, err := url.Parse(s.api)
	require.NoError(t, err)
	proxy := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(target)
		r.Out.Host = r.In.Host // links must lead back here
		if body, _ := io.ReadAll(r.In.Body); len(body) > 0 {
			text := local.Replace(string(body))
			r.Out.Body, r.Out.ContentLength = io.NopCloser(strings.NewReader(text)), int64(len(text))
		}
	}})
	t.Cleanup(proxy.Close)
	return proxy.URL
}
