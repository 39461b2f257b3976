// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/gophercloud/gophercloud/v2"
	"github.com/gophercloud/gophercloud/v2/openstack/baremetal/httpbasic"
	"github.com/gophercloud/gophercloud/v2/openstack/baremetal/v1/nodes"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"

	"ferrite/httpapi/sso/ssotest"
	"ferrite/internal/testkit/testwait"
)

var annsPassword = []string{"FERRITE_API_USER=ann", "FERRITE_API_PASSWORD=secret"}

// passwordFlags returns the settings of a conductor whose only user is the admin ann.
func passwordFlags(t *testing.T) []string {
	users := filepath.Join(t.TempDir(), "users")
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(users, fmt.Appendf(nil, "ann:%s\n", hash), 0o600))
	return []string{"--auth-strategy", "http_basic", "--htpasswd-file", users}
}

// typed runs a program with nothing in its environment but the site and env, and checks its exit code.
func (s *site) typed(code int, env []string, program string, args ...string) (stdout, stderr string) {
	s.t.Helper()
	var out, errs strings.Builder
	c := exec.CommandContext(s.t.Context(), program, args...)
	c.Stdout, c.Stderr = &out, &errs
	c.Env = append([]string{"HOME=" + filepath.Join(filepath.Dir(s.dir), "home"), "FERRITE_API=" + s.api, "OS_ENDPOINT=" + s.api}, env...)
	err := c.Run()
	require.Equal(s.t, code, c.ProcessState.ExitCode(), "%v: %v\n%s%s", args, err, &out, &errs)
	return out.String(), errs.String()
}

func TestTokensWithOtherClients(t *testing.T) {
	t.Parallel()
	s := newSite(t, passwordFlags(t)...)
	out, said := s.typed(0, annsPassword, binary, "token", "create", "ci", "--role", "admin", "--expires", "90d")
	require.Regexp(t, `^ferrite_ci_[A-Z2-7]{32}\n$`, out)
	assert.Contains(t, said, "It expires at")
	token := strings.TrimSpace(out)

	s.typed(0, []string{"OS_AUTH_TYPE=http_basic", "OS_USERNAME=ci", "OS_PASSWORD=" + token}, cli, "node", "create", "--driver", "fake-hardware", "--name", "n1")
	s.p.kill()
	s.start()
	out, _ = s.typed(0, []string{"OS_AUTH_TYPE=admin_token", "OS_TOKEN=" + token}, cli, "node", "list")
	assert.Contains(t, out, "n1")
	cloud, err := httpbasic.NewBareMetalHTTPBasic(httpbasic.EndpointOpts{IronicEndpoint: s.api + "/v1", IronicUser: "ci", IronicUserPassword: token})
	require.NoError(t, err)
	cloud.Microversion = "1.89"
	require.NoError(t, nodes.SetMaintenance(t.Context(), cloud, "n1", nodes.MaintenanceOpts{}).ExtractErr())
	audited := regexp.MustCompile(`"user":"token:ci",.*"creator":"ann",.*/maintenance`)
	testwait.Until(t, "the audit line", func() bool { return audited.MatchString(s.p.out.String()) })

	withToken := append([]string{"FERRITE_API_TOKEN=" + token}, annsPassword...)
	out, _ = s.typed(0, withToken, binary, "token", "list")
	assert.Regexp(t, `ci +ann +admin +- +active +20\d\d-`, out)
	out, said = s.typed(1, annsPassword, binary, "token", "revoke", "mistyped", token+"\r")
	assert.Equal(t, "Token ci is revoked.\n", out)
	assert.Contains(t, said, `Token "mistyped" could not be found`)
	assert.True(t, gophercloud.ResponseCodeIs(nodes.Get(t.Context(), cloud, "n1").Err, http.StatusUnauthorized))
	_, said = s.typed(1, withToken, binary, "node", "list")
	assert.Contains(t, said, "FERRITE_API_TOKEN was not accepted: The API token is wrong or has been revoked")
	assert.NotContains(t, s.p.out.String(), token)
}

func TestLoginAndDoctorWithAnIssuer(t *testing.T) {
	t.Parallel()
	issuer, rules := ssotest.New(t), filepath.Join(t.TempDir(), "roles.yaml")
	flags := append(passwordFlags(t), "--oidc-issuer", issuer.URL, "--oidc-client-id", ssotest.ClientID, "--oidc-client-secret", ssotest.ClientSecret, "--oidc-roles-file", rules)
	s := newSite(t, flags...) // it starts without the rules
	require.NoError(t, os.WriteFile(rules, []byte("\ufeffroles:\r\n- {group: admins, role: admin}\r\n"), 0o600))

	issuer.Set(ssotest.Behavior{User: ssotest.Claims{"groups": []string{"guests"}}})
	_, said := s.typed(1, nil, binary, "login")
	assert.Contains(t, said, `applies to the user's groups: "guests"`)
	issuer.Set(ssotest.Behavior{})
	out, said := s.typed(0, nil, binary, "login")
	assert.Empty(t, out)
	assert.Regexp(t, "enter the code ABCD-EFGH(?s:.*)Signed in as oidc:ann, with the role admin in the whole system", said)
	_, said = s.typed(0, nil, binary, "token", "create", "ci", "--role", "reader")
	assert.Contains(t, said, "unless you sign in again")
	s.typed(1, nil, binary, "node", "list", "--api", strings.Replace(s.api, "127.0.0.1", "localhost", 1)) // another address does not get the session
	out, _ = s.typed(0, annsPassword, binary, "person", "block", "oidc:ann")
	assert.Contains(t, out, "That applies to oidc:ann ("+issuer.URL+"#u-1)")
	_, said = s.typed(1, nil, binary, "node", "list")
	assert.Contains(t, said, "An admin blocked the user")
	s.typed(0, annsPassword, binary, "person", "unblock", "oidc:ann")
	out, _ = s.typed(0, nil, binary, "person", "list")
	assert.Regexp(t, "oidc:ann +admin", out)
	printed, _ := s.typed(0, nil, binary, "login", "--print")
	copied := []string{"FERRITE_API_TOKEN=" + strings.TrimSpace(printed)}
	_, said = s.typed(0, nil, binary, "logout")
	assert.Empty(t, said)
	s.typed(0, copied, binary, "node", "list") // another session of the same person
	s.typed(0, copied, binary, "logout")
	_, said = s.typed(1, copied, binary, "node", "list")
	assert.Contains(t, said, "has signed out")
	_, said = s.typed(1, nil, binary, "node", "list")
	assert.Contains(t, said, "ferrite login")

	for want, behavior := range map[string]ssotest.Behavior{
		"issuer:ok clock:ok redirect:ok client:ok":     {Redirect: s.api + "/ui/"},
		"issuer:ok clock:fail redirect:fail client:ok": {Redirect: "https://other.example/ui/", Ahead: time.Hour},
		"issuer:fail clock: redirect: client:":         {Down: true},
	} {
		issuer.Set(behavior)
		findings, _ := s.examined(append(flags, "--no-probe")...)
		var found []string
		for _, check := range []string{"issuer", "clock", "redirect", "client"} {
			found = append(found, check+":"+findings["sign-in: "+check].Status)
		}
		assert.Equal(t, want, strings.Join(found, " "))
	}
}
