// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
	"ferrite/httpapi/sso"
	"ferrite/httpapi/sso/ssotest"
)

const companyRoles = `roles:
- {group: admins, role: admin}
- {group: staff, role: reader}
- {group: blue, role: operator, project: blue}
- {group: red, role: manager, project: red}
`

// company is an issuer, and the files that its conductors share.
type company struct {
	*ssotest.Issuer
	t        *testing.T
	accounts accounts
	settings sso.Settings
	restores atomic.Int64
	behavior ssotest.Behavior // of the issuer during a sign-in, apart from the groups
}

func newCompany(t *testing.T) *company {
	t.Parallel()
	c := &company{Issuer: ssotest.New(t), t: t, accounts: newAccounts(t)}
	c.settings = sso.Settings{
		Issuer: c.URL, ClientID: ssotest.ClientID, ClientSecret: ssotest.ClientSecret, GroupsClaim: "groups",
		RolesFile: filepath.Join(t.TempDir(), "roles.yaml"), SessionLifetime: time.Hour, TokenGrace: time.Hour,
	}
	c.setRules(companyRoles)
	return c
}

func (c *company) setRules(text string) { accounts{roles: c.settings.RolesFile}.setRoles(c.t, text) }

func (c *company) conductor(changes ...func(*httpapi.Config)) *world {
	return newWorld(c.t, c.accounts.withTokens, func(cfg *httpapi.Config) {
		cfg.Lineage = func() httpapi.Lineage { return httpapi.Lineage{Cluster: fmt.Sprint(c.restores.Load())} }
		for _, change := range changes {
			change(cfg)
		}
		cfg.Company, cfg.Keys = c.settings, func() [][]byte { return [][]byte{[]byte("key")} }
	})
}

// sharesPeople gives another conductor the records of persons that this one has.
func (w *world) sharesPeople(cfg *httpapi.Config) { cfg.Store = w.store }

func cookieOf(a answer, name string) string {
	for _, c := range a.Cookies() {
		if c.Name == name {
			return "Cookie: " + name + "=" + c.Value
		}
	}
	return ""
}

// begin starts a browser's sign-in of a user with these groups, and returns the issuer's answer and the cookie of the attempt.
func (c *company) begin(w *world, body string, groups ...string) (query, cookie string) {
	b := c.behavior
	b.User, b.Redirect = ssotest.Claims{"groups": groups}, "http://h:6385/ui/"
	maps.Copy(b.User, c.behavior.User)
	c.Set(b)
	started := w.want(200, "POST", "/v1/x/oidc/start", body)
	back := c.Approve(started.get("url").(string))
	text, err := json.Marshal(map[string]string{"code": back.Get("code"), "state": back.Get("state"), "session_state": "ignored"})
	require.NoError(c.t, err)
	return string(text), cookieOf(started, "ferrite-sign-in")
}

func (c *company) signIn(w *world, status int, body string, groups ...string) answer {
	c.t.Helper()
	query, cookie := c.begin(w, body, groups...)
	return w.want(status, "POST", "/v1/x/oidc/finish", query, cookie)
}

func (c *company) session(w *world, groups ...string) string {
	return cookieOf(c.signIn(w, 200, "", groups...), "ferrite")
}

func TestEachStepOfASignInMayReachAnotherConductor(t *testing.T) {
	c := newCompany(t)
	first := c.conductor()
	second, third := c.conductor(first.sharesPeople), c.conductor(first.sharesPeople)
	assert.Equal(t, c.URL, first.want(200, "GET", "/v1/x/oidc", "").get("issuer"))
	query, attempt := c.begin(first, "", "staff", "admins")
	assert.Contains(t, second.want(401, "POST", "/v1/x/oidc/finish", query).text, "state of this sign-in is unknown")
	_, later := c.begin(first, "", "staff", "admins")
	assert.Contains(t, second.want(401, "POST", "/v1/x/oidc/finish", query, later).text, "wrong state")
	second.want(403, "POST", "/v1/x/oidc/finish", query, attempt, "Sec-Fetch-Site: cross-site") // A3
	done := second.want(200, "POST", "/v1/x/oidc/finish", query, attempt)
	assert.Nil(t, done.get("token"), "scripts must not see a browser's session")
	second.want(401, "POST", "/v1/x/oidc/finish", query, attempt)

	session := cookieOf(done, "ferrite")
	third.want(201, "POST", "/v1/nodes", `{"driver":"fake-hardware"}`, session)
	assert.Contains(t, third.audit.String(), `"user":"oidc:ann","user_id":"`+c.URL+`#u-1"`)
	assert.Empty(t, third.want(401, "POST", "/v1/x/login", "", session).Cookies(), "a session does not extend itself")
	assert.Equal(t, "jörg.b", third.want(200, "GET", "/v1/x/me", "", session, asOperator).get("user"))
	third.want(401, "GET", "/v1/x/me", "", strings.Replace(attempt, "ferrite-sign-in=", "ferrite=ferrite-session_", 1))
	assert.Contains(t, c.accounts.conductor(t, "key").want(401, "GET", "/v1/x/me", "", session).text, "oidc.issuer is not set")
}

func TestASessionFollowsTheRules(t *testing.T) { // A9
	c := newCompany(t)
	w := c.conductor()
	refused := c.signIn(w, 403, "", "guests", "<b>")
	assert.Contains(t, refused.fault(t)["faultstring"], `applies to the user's groups: "guests" and "<b>"`)
	assert.Empty(t, refused.Cookies())
	assert.Contains(t, c.signIn(w, 403, `{"project":"red"}`, "blue").text, "but has one in")
	assert.Equal(t, "blue", w.want(200, "GET", "/v1/x/me", "", c.session(w, "red", "blue")).get("project"))
	assert.Equal(t, "manager", c.signIn(w, 200, `{"project":"red"}`, "blue", "red").get("role"))

	session := c.session(w, "admins")
	c.setRules("roles: [{group: admins, role: reader}]")
	assert.Equal(t, "reader", w.want(200, "GET", "/v1/x/me", "", session).get("role"))
	for _, rules := range []string{companyRoles + "blocked: [ann]", "roles: [{group: others, role: admin}]", "broken"} {
		c.setRules(rules)
		w.want(403, "GET", "/v1/nodes", "", session)
		w.want(200, "GET", "/v1/nodes", "", asAnn)
	}
	c.setRules(companyRoles)
	c.settings.SessionLifetime = time.Nanosecond
	assert.Contains(t, c.conductor().want(401, "GET", "/v1/nodes", "", session).text, "has expired")
}

func TestPasswordsAndSessionsWorkWhileTheIssuerIsDown(t *testing.T) {
	c := newCompany(t)
	first := c.conductor()
	session := c.session(first, "staff")
	c.Set(ssotest.Behavior{Down: true})
	w := c.conductor(first.sharesPeople)
	assert.Contains(t, w.want(503, "POST", "/v1/x/oidc/start", "").text, "use a local password")
	w.want(200, "GET", "/v1/nodes", "", w.session("ann"))
	w.want(200, "GET", "/v1/nodes", "", session)
}

func TestTokensOfIssuers(t *testing.T) {
	c := newCompany(t)
	cluster := ssotest.New(t)
	c.setRules(companyRoles + "- {issuer: " + cluster.URL + ", claims: {kubernetes.io.namespace: metal3}, role: operator}")
	w := c.conductor()
	for _, header := range []string{"Authorization: Bearer ", "X-Auth-Token: "} {
		assert.Equal(t, "admin", w.want(200, "GET", "/v1/x/me", "", header+c.Token(nil)).get("role"))
	}
	account := ssotest.Claims{"kubernetes.io": ssotest.Claims{"namespace": "metal3"}}
	assert.Equal(t, "operator", w.want(200, "GET", "/v1/x/me", "", bearer(cluster.Token(account))).get("role"), "its groups are not the company's")
	w.want(403, "GET", "/v1/x/me", "", bearer(cluster.Token(nil)))
	assert.Contains(t, w.want(401, "GET", "/v1/nodes", "", bearer(c.Token(ssotest.Claims{"aud": "mail"}))).text, "audience")
	assert.Contains(t, w.want(401, "GET", "/v1/nodes", "", bearer("opaque")).text, "JSON Web Token")
	assert.Contains(t, w.want(403, "GET", "/v1/nodes", "", bearer(c.Token(ssotest.Claims{"groups": nil, "hasgroups": true}))).text, "too many")
	assert.Contains(t, w.want(403, "POST", "/v1/x/tokens", `{"name":"a","role":"reader"}`, bearer(c.Token(nil))).text, "cannot create tokens")
}

func TestAPersonsTokensFollowTheLatestSignIn(t *testing.T) { // A7, A9
	c := newCompany(t)
	w := c.conductor()
	token := bearer(w.newToken(c.session(w, "admins"), `"name":"ci","role":"operator"`))
	role := func() any { return w.want(200, "GET", "/v1/x/me", "", token).get("role") }
	assert.Equal(t, "operator", role())
	session := c.session(w, "staff")
	assert.Equal(t, "reader", role())
	assert.Equal(t, []string{"ci:active"}, w.tokens(session))
	assert.Empty(t, w.tokens(asOperator))

	c.setRules("broken")
	c.signIn(w, 403, "", "staff")
	c.setRules(companyRoles + "blocked: [u-1]")
	w.want(401, "GET", "/v1/x/me", "", token)
	c.setRules(companyRoles)
	assert.Equal(t, "reader", role(), "a broken file says nothing about the person")
	c.signIn(w, 403, "", "guests")
	assert.Equal(t, []string{"ci:no_role"}, w.tokens(asAnn))

	blue := c.session(w, "blue")
	w.want(403, "POST", "/v1/x/tokens", `{"name":"red","role":"reader","project":"red"}`, blue)
	assert.Equal(t, "blue", w.want(201, "POST", "/v1/x/tokens", `{"name":"blue","role":"operator"}`, blue).get("project"))
	assert.Equal(t, []string{"blue:active"}, w.tokens(blue))
}

func TestAPersonsTokensLapseWithoutASignIn(t *testing.T) { // A9
	c := newCompany(t)
	c.settings.TokenGrace = time.Nanosecond
	w := c.conductor()
	token := w.newToken(c.session(w, "admins"), `"name":"ci","role":"reader"`)
	assert.Contains(t, w.want(401, "GET", "/v1/nodes", "", bearer(token)).text, "when its creator oidc:ann signs in")
}

func TestDeviceSignInThroughTheAPI(t *testing.T) {
	c := newCompany(t)
	first := c.conductor()
	second := c.conductor(first.sharesPeople)
	c.Set(ssotest.Behavior{Approval: "slow_down"})
	prompt, err := first.sdk().StartSignIn(t.Context(), "")
	require.NoError(t, err)
	assert.Equal(t, true, second.want(202, "POST", "/v1/x/oidc/device/poll", `{"handle":"`+prompt.Handle+`"}`).get("slow_down"))
	assert.Empty(t, second.audit.String(), "waiting is not logged")
	second.want(401, "POST", "/v1/x/oidc/device/poll", `{"handle":"`+prompt.Handle+`x"}`)
	c.Set(ssotest.Behavior{})
	session, err := second.sdk().AwaitSignIn(t.Context(), prompt)
	require.NoError(t, err)
	assert.Equal(t, "oidc:ann", first.want(200, "GET", "/v1/x/me", "", bearer(session.Token)).get("user"))

	plain := c.accounts.conductor(t, "key")
	assert.Empty(t, plain.want(200, "GET", "/v1/x/oidc", "").get("issuer"))
	assert.Contains(t, plain.want(409, "POST", "/v1/x/oidc/device", "").text, "no company sign-in")
}

func TestABlockEndsAWatch(t *testing.T) { // A9
	c := newCompany(t)
	w := c.conductor()
	w.endsWatch(c.Token(nil), 403, func() { c.setRules(companyRoles + "blocked: [ann]") })
}
