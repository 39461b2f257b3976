// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/openstack/keystone/keystonetest"
)

// newKeystoneSite starts a conductor that validates tokens, and lists it in the catalog.
func newKeystoneSite(t *testing.T, args ...string) (*site, *keystonetest.Server) {
	t.Helper()
	k := keystonetest.Start(t)
	s := newSite(t, append(args, "--auth-strategy", "keystone", "--keystone-authtoken-auth-url", k.URL, "--keystone-authtoken-project-name", "service",
		"--keystone-authtoken-username", "service@service", "--keystone-authtoken-password", keystonetest.Password)...)
	k.BareMetal.Store(s.api)
	return s, k
}

// TestKeystoneWithTheCLI runs testdata/projects.txt: the real CLI signs in by password and finds the conductor in the catalog.
func TestKeystoneWithTheCLI(t *testing.T) {
	t.Parallel()
	s, k := newKeystoneSite(t)
	session, err := os.ReadFile("testdata/projects.txt")
	require.NoError(t, err)
	c := exec.Command(python, "testdata/session.py")
	c.Stdin = strings.NewReader(regexp.MustCompile(`(?m)^(\w+@(\w+)): `).ReplaceAllString(string(session),
		"--os-username $1 --os-system-scope= --os-project-id ${2}-id "))
	c.Env = []string{
		"HOME=" + s.dir, "OS_AUTH_TYPE=password", "OS_AUTH_URL=" + k.URL, "OS_USER_DOMAIN_NAME=Default",
		"OS_USERNAME=admin@system", "OS_SYSTEM_SCOPE=all", "OS_PASSWORD=" + keystonetest.Password,
	}
	out, err := c.CombinedOutput()
	require.NoError(t, err, "%s", out)

	for _, row := range []struct { // the CLI has no command for this route
		user   string
		status int
	}{{"reader@green", 403}, {"reader@system", 403}, {"admin@blue", 404}, {"member@green", 204}} {
		q, err := http.NewRequest(http.MethodDelete, s.api+"/v1/nodes/leased/allocation", nil)
		require.NoError(t, err)
		q.Header = http.Header{"X-Auth-Token": {k.Token(row.user)}, "X-Openstack-Ironic-Api-Version": {"1.90"}}
		r, err := http.DefaultClient.Do(q)
		require.NoError(t, err)
		require.NoError(t, r.Body.Close())
		assert.Equal(t, row.status, r.StatusCode, row.user)
	}

	token := k.Token("member@green")
	for verb, code := range map[string]int{"power": 0, "deploy": 1} {
		p := runAs(t, binary, []string{"FERRITE_API_TOKEN=" + token}, "policy", "explain", "member@green", verb, "leased", "--api", s.api)
		assert.Equal(t, code, p.exit())
		assert.Contains(t, p.out.String(), "member of project green-id, the lessee")
	}
	assert.Contains(t, s.p.out.String(), `"project":"green-id"`)
	assert.NotContains(t, s.p.out.String(), token)
	assert.NotContains(t, s.p.out.String(), keystonetest.Password)
}
