// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"net/url"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/fake"
	sdk "ferrite/client"
	"ferrite/httpapi"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

var asAnn, asOperator = basic("ann", "secret"), basic("jörg.b", "secret")

// withTokens gives a conductor the accounts, and API tokens in its store.
func (a accounts) withTokens(c *httpapi.Config) {
	c.HtpasswdFile, c.RolesFile = a.users, a.roles
	c.Lineage = func() httpapi.Lineage { return httpapi.Lineage{Cluster: "a"} }
}

func (a accounts) setRoles(t *testing.T, text string) {
	require.NoError(t, os.WriteFile(a.roles+".new", []byte(text), 0o600))
	require.NoError(t, os.Rename(a.roles+".new", a.roles))
}

func (w *world) newToken(creator, fields string) string {
	w.t.Helper()
	return w.want(201, "POST", "/v1/x/tokens", "{"+fields+"}", creator).get("token").(string)
}

func bearer(token string) string { return "Authorization: Bearer " + token }

// tokens returns "name:state" for each token that a caller sees.
func (w *world) tokens(caller string) (all []string) {
	for _, t := range w.want(200, "GET", "/v1/x/tokens", "", caller).list("tokens") {
		all = append(all, fmt.Sprint(t.(map[string]any)["name"], ":", t.(map[string]any)["state"]))
	}
	return all
}

func TestATokenIsAcceptedInThreeForms(t *testing.T) {
	t.Parallel()
	w := newWorld(t, newAccounts(t).withTokens)
	token := w.newToken(asAnn, `"name":"ci","role":"operator"`)
	before := w.store.Applied()
	for _, headers := range [][]string{
		{bearer(token)}, {"Authorization: bearer  " + token}, {"X-Auth-Token: " + token}, {basic("ci", token)}, {basic("ci\n", token+"\r\n")}, {asAnn, "X-Auth-Token: " + token},
	} {
		me := w.want(200, "GET", "/v1/x/me", "", headers...)
		assert.Equal(t, []any{"token:ci", "operator"}, []any{me.get("user"), me.get("role")}, headers)
	}
	assert.Equal(t, before, w.store.Applied(), "a request commits nothing")
	assert.Equal(t, "private", w.want(200, "GET", "/v1/nodes", "", "X-Auth-Token: "+token).Header.Get("Cache-Control"))
	assert.Contains(t, w.want(401, "GET", "/v1/nodes", "", basic("ann", token)).text, "the token's name: ci")
	assert.Contains(t, w.want(401, "GET", "/v1/nodes", "", bearer(token[:len(token)-1])).text, "incomplete")
	assert.Contains(t, w.want(401, "GET", "/v1/nodes", "", bearer(token[:len(token)-8]+"AAAAAAAA"), w.session("ann")).text, "wrong or has been revoked")

	w.want(200, "GET", "/v1/nodes", "", asAnn, "X-Auth-Token: gAAAAAB-of-keystone")
	assert.Contains(t, w.want(400, "GET", "/v1/nodes", "", bearer("eyJ.a.b")).text, "Unsupported authorization type", "as without tokens")
}

func TestATokenIsStoredAndLoggedWithoutItsSecret(t *testing.T) { // L3
	t.Parallel()
	w := newWorld(t, newAccounts(t).withTokens)
	token := w.newToken(asAnn, `"name":"ci","role":"admin"`)
	w.want(201, "POST", "/v1/nodes", `{"driver":"fake-hardware"}`, bearer(token))
	assert.Regexp(t, `"user":"token:ci","user_id":"[-0-9a-f]+","creator":"ann".*"path":"/v1/nodes"`, w.audit.String())
	assert.Contains(t, w.audit.String(), `"action":"create token","name":"ci","rights":"system admin"`)
	stored, found := w.store.Get(persistence.Key{Kind: persistence.KindSetting, ID: "api-token/ci"})
	require.True(t, found)
	secret := strings.TrimPrefix(token, "ferrite_ci_")
	listed := w.want(200, "GET", "/v1/x/tokens", "", asAnn).text
	w.want(204, "DELETE", "/v1/x/tokens/"+token+"%0D", "", asAnn)
	missing := w.want(404, "DELETE", "/v1/x/tokens/"+token, "", asAnn).text
	for _, text := range []string{w.audit.String(), string(stored.Value.([]byte)), listed, missing} {
		assert.NotContains(t, text, secret)
		assert.NotContains(t, text, base64.StdEncoding.EncodeToString([]byte(token)))
	}
}

func TestATokenFollowsItsCreator(t *testing.T) { // A7
	t.Parallel()
	a := newAccounts(t)
	w := newWorld(t, a.withTokens)
	assert.Contains(t, w.want(403, "POST", "/v1/x/tokens", `{"name":"up","role":"admin"}`, asOperator).text, "more rights than its creator")
	w.want(403, "POST", "/v1/x/tokens", `{"name":"up","role":"manager","project":"blue"}`, asOperator)
	token := bearer(w.newToken(asOperator, `"name":"ci","role":"operator"`))
	for roles, want := range map[string]string{"*:admin": "operator", "ann:admin\n*:reader": "reader"} {
		a.setRoles(t, roles)
		assert.Equal(t, want, w.want(200, "GET", "/v1/x/me", "", token).get("role"))
	}
	a.setRoles(t, "ann:admin")
	assert.Contains(t, w.want(401, "GET", "/v1/x/me", "", token).text, "has no role")

	a.setRoles(t, "*:admin")
	require.NoError(t, os.WriteFile(a.users, []byte(htpasswdLine(t, "ann", "secret")), 0o600))
	assert.Contains(t, w.want(401, "GET", "/v1/x/me", "", token).text, "has ended with its creator jörg.b")
	assert.Equal(t, []string{"ci:creator_removed"}, w.tokens(asAnn))
	w.want(409, "POST", "/v1/x/tokens/ci/confirm", "", asAnn)
}

func TestAProjectsTokenSeesOnlyItsNodes(t *testing.T) { // A2
	t.Parallel()
	w := newWorld(t, newAccounts(t).withTokens)
	w.want(201, "POST", "/v1/nodes", `{"name":"own","owner":"blue","driver":"fake-hardware"}`, asAnn)
	w.want(201, "POST", "/v1/nodes", `{"name":"foreign","driver":"fake-hardware"}`, asAnn)
	token := bearer(w.newToken(asAnn, `"name":"blue","role":"admin","project":"blue"`))
	assert.Len(t, w.want(200, "GET", "/v1/nodes", "", token).list("nodes"), 1)
	w.want(404, "DELETE", "/v1/nodes/foreign", "", token)
	w.want(403, "POST", "/v1/x/tokens/blue/confirm", "", token)
}

func TestWhoManagesWhichTokens(t *testing.T) {
	t.Parallel()
	w := newWorld(t, newAccounts(t).withTokens)
	admin, reader := w.newToken(asAnn, `"name":"admin","role":"admin"`), w.newToken(asAnn, `"name":"reader","role":"reader"`)
	w.newToken(w.session("jörg.b"), `"name":"own","role":"reader"`)
	assert.Equal(t, []string{"admin:active", "own:active", "reader:active"}, w.tokens(asAnn))
	assert.Equal(t, []string{"own:active"}, w.tokens(asOperator))
	assert.Equal(t, []string{"reader:active"}, w.tokens(bearer(reader)))
	w.want(404, "DELETE", "/v1/x/tokens/admin", "", asOperator)
	w.want(404, "DELETE", "/v1/x/tokens/admin", "", bearer(reader))
	w.want(409, "POST", "/v1/x/tokens", `{"name":"admin","role":"reader"}`, asOperator)

	assert.Contains(t, w.want(403, "POST", "/v1/x/tokens", `{"name":"child","role":"reader"}`, bearer(admin)).text, "cannot create tokens")
	assert.Contains(t, w.want(403, "POST", "/v1/x/cluster/tokens", "", bearer(admin)).text, "cannot create join tokens")
	assert.Empty(t, w.want(401, "POST", "/v1/x/login", "", basic("admin", admin)).Cookies())
	assert.Empty(t, w.want(401, "POST", "/v1/x/login", "", asAnn, "X-Auth-Token: "+admin).Cookies())

	w.want(204, "DELETE", "/v1/x/tokens/own", "", asOperator)
	w.want(204, "DELETE", "/v1/x/tokens/reader", "", bearer(admin))
	w.newToken(asAnn, `"name":"reader","role":"reader"`)
	w.want(401, "GET", "/v1/nodes", "", bearer(reader))
}

func TestBadRequestsForTokens(t *testing.T) {
	t.Parallel()
	w := newWorld(t, newAccounts(t).withTokens)
	for fields, want := range map[string]string{
		`"role":"reader"`: "name", `"name":"a"`: "role", `"name":"a:b","role":"reader"`: "Invalid name", `"name":"a","role":"service"`: "Invalid role",
		`"name":"ferrite_a_` + strings.Repeat("A", 32) + `","role":"reader"`: "looks like a token",

		`"name":"a","role":"reader","project":""`:      "Invalid project",
		`"name":"a","role":"reader","project":"a\nb"`:  "Invalid project",
		`"name":"a","role":"reader","expires_in":0`:    "Invalid expires_in",
		`"name":"a","role":"reader","expires_in":"1d"`: "Invalid expires_in",
		`"name":"a","role":"reader","expires_in":1e30`: "Invalid expires_in",
		`"name":"a","role":"reader","expires":1`:       "Unexpected arguments",
	} {
		assert.Contains(t, w.want(400, "POST", "/v1/x/tokens", "{"+fields+"}", asAnn).text, want, fields)
	}
	assert.Empty(t, w.tokens(asAnn))
	assert.Contains(t, newWorld(t).want(409, "GET", "/v1/x/tokens", "").text, "has no users")
}

func TestATokenExpires(t *testing.T) {
	t.Parallel()
	w := newWorld(t, newAccounts(t).withTokens)
	token := bearer(w.newToken(asAnn, `"name":"ci","role":"reader","expires_in":1`))
	testwait.Until(t, "the token to expire", func() bool { return strings.Contains(w.do("GET", "/v1/nodes", "", token).text, "expired at") })
	assert.Equal(t, []string{"ci:expired"}, w.tokens(asAnn))
}

func TestATokenNeedsOneReadIndexAndIsNeverStale(t *testing.T) { // A8, R4
	t.Parallel()
	r := &replica{refuses: true}
	w := newWorld(t, newAccounts(t).withTokens, func(c *httpapi.Config) {
		r.Store = c.Store.(*memory.Store)
		c.Store = r
	})
	token := bearer(w.newToken(asAnn, `"name":"ci","role":"reader"`))
	for _, path := range []string{"/v1/nodes", "/v1/x/me"} {
		before := r.looks()
		w.want(200, "GET", path, "", token)
		assert.Equal(t, 1, r.looks()-before, path)
	}
	r.lose(time.Now().Add(-time.Hour))
	assert.NotEmpty(t, w.want(200, "GET", "/v1/nodes", "", asAnn).Header.Get(httpapi.HeaderStale))
	assert.Contains(t, w.want(503, "GET", "/v1/nodes", "", token, httpapi.HeaderStale+": 1").text, "still holds")
}

// endsWatch checks that a watch ends with a status, and shows no change that follows the loss of its rights.
func (w *world) endsWatch(token string, status int, lose func()) {
	ctx, cancel := context.WithTimeout(w.t.Context(), time.Minute)
	defer cancel()
	loseOnce := sync.OnceFunc(func() {
		lose()
		w.want(201, "POST", "/v1/nodes", `{"driver":"fake-hardware"}`, asAnn)
	})
	for m, err := range w.sdk(sdk.WithToken(token)).Watch(ctx, sdk.WatchQuery{}) {
		if err != nil {
			assert.Equal(w.t, status, sdk.Status(err), err)
			return
		}
		assert.Empty(w.t, m.Changes)
		loseOnce()
	}
}

func TestARevocationEndsAWatch(t *testing.T) { // A8
	t.Parallel()
	w := newWorld(t, newAccounts(t).withTokens)
	w.endsWatch(w.newToken(asAnn, `"name":"ci","role":"reader"`), 401, func() { w.want(204, "DELETE", "/v1/x/tokens/ci", "", asAnn) })
}

func TestARevocationEndsTheLinkOfAGraphicalConsole(t *testing.T) { // A8
	t.Parallel()
	g := graphical{newWorld(t, newAccounts(t).withTokens, func(c *httpapi.Config) {
		c.VNC.TokenTimeout, c.Screen = time.Hour, func(*node.Node) bmc.Screen { return fake.Graphical(fake.Config{}).Screen }
	})}
	g.want(201, "POST", "/v1/nodes", `{"name":"n","driver":"fake-hardware","console_interface":"fake-graphical"}`, asAnn)
	g.enable("true")
	token := g.newToken(asAnn, `"name":"ci","role":"operator"`)
	info := g.want(200, "GET", "/v1/nodes/n/states/console", "", bearer(token)).get("console_info").(map[string]any)
	link, err := url.Parse(info["url"].(string))
	require.NoError(t, err)
	path := "/" + link.Query().Get("path")
	g.want(200, "GET", path, "")
	g.want(403, "GET", strings.TrimSuffix(path, "~ci"), "")
	g.want(204, "DELETE", "/v1/x/tokens/ci", "", asAnn)
	g.want(403, "GET", path, "")
	g.newToken(asAnn, `"name":"ci","role":"operator"`)
	g.want(403, "GET", path, "")
}
