// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"encoding/base64"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
)

// accounts are the user and role files that several conductors share.
type accounts struct{ users, roles string }

func newAccounts(t *testing.T) accounts {
	a := accounts{filepath.Join(t.TempDir(), "users"), filepath.Join(t.TempDir(), "roles")}
	line := htpasswdLine(t, "ann", "secret") + "\n"
	require.NoError(t, os.WriteFile(a.users, []byte(line+strings.Replace(line, "ann", "jörg.b", 1)), 0o600)) // one hash for both
	require.NoError(t, os.WriteFile(a.roles, []byte("ann:admin\njörg.b:operator\n"), 0o600))
	return a
}

func (a accounts) conductor(t *testing.T, clusterKeys ...string) *world {
	var keys [][]byte
	for _, key := range clusterKeys {
		keys = append(keys, []byte(key))
	}
	return newWorld(t, func(c *httpapi.Config) {
		c.HtpasswdFile, c.RolesFile, c.Keys = a.users, a.roles, func() [][]byte { return keys }
	})
}

// session signs in and returns the Cookie header.
func (w *world) session(user string, headers ...string) string {
	c := w.want(200, "POST", "/v1/x/login", "", append(headers, basic(user, "secret"))...).Cookies()[0]
	return "Cookie: " + c.Name + "=" + c.Value
}

func TestSessionWorksOnEveryConductorOfTheCluster(t *testing.T) {
	t.Parallel()
	a := newAccounts(t)
	cookie := a.conductor(t, "key").session("jörg.b")
	me := a.conductor(t, "rotated", "key").want(200, "GET", "/v1/x/me", "", cookie)
	assert.Equal(t, []any{"jörg.b", "operator", "http_basic"}, []any{me.get("user"), me.get("role"), me.get("auth")})
	assert.Contains(t, me.list("rules"), "node:set_power_state")
	assert.NotContains(t, me.list("rules"), "node:create")
	a.conductor(t, "key").want(403, "POST", "/v1/nodes", `{"driver":"fake-hardware"}`, cookie)
	a.conductor(t, "another cluster").want(401, "GET", "/v1/x/me", "", cookie)
}

func TestSessionCookieAttributes(t *testing.T) {
	t.Parallel()
	w := newAccounts(t).conductor(t, "key")
	for scheme, name := range map[string]string{"http": "ferrite", "https": "__Host-ferrite"} {
		origin := "Origin: " + scheme + "://h:6385"
		c := w.want(200, "POST", "/v1/x/login", "", basic("ann", "secret"), origin).Cookies()[0]
		c.Value, c.Raw = "", ""
		assert.Equal(t, http.Cookie{Name: name, Path: "/", MaxAge: 43200, HttpOnly: true, Secure: scheme == "https", SameSite: http.SameSiteStrictMode}, *c)
		assert.Equal(t, "private", w.want(200, "GET", "/v1/nodes", "", w.session("ann", origin)).Header.Get("Cache-Control"))
		c = w.want(204, "POST", "/v1/x/logout", "", origin).Cookies()[0]
		assert.Equal(t, name, c.Name)
		assert.Negative(t, c.MaxAge)
	}
}

func TestSessionFollowsTheFiles(t *testing.T) {
	t.Parallel()
	a := newAccounts(t)
	w := a.conductor(t, "key")
	ann, other := w.session("ann"), w.session("jörg.b")
	require.NoError(t, os.WriteFile(a.roles, []byte("ann:reader\n"), 0o600))
	assert.Equal(t, "reader", w.want(200, "GET", "/v1/x/me", "", ann).get("role"))
	w.want(403, "GET", "/v1/x/me", "", other)
	require.NoError(t, os.WriteFile(a.users, []byte(htpasswdLine(t, "ann", "changed")), 0o600))
	w.want(401, "GET", "/v1/x/me", "", ann)
	w.want(401, "GET", "/v1/x/me", "", other)
}

func TestSessionRefusals(t *testing.T) {
	t.Parallel()
	w := newAccounts(t).conductor(t, "key")
	cookie := w.session("jörg.b")
	_, token, _ := strings.Cut(cookie, ".")
	renamed := "Cookie: ferrite=" + base64.RawURLEncoding.EncodeToString([]byte("ann")) + "." + token
	for _, bad := range []string{renamed, strings.Replace(cookie, ".", ".9", 1), cookie[:len(cookie)-1], "Cookie: ferrite=..", "Cookie: ferrite=%"} {
		w.want(401, "GET", "/v1/nodes", "", bad)
	}
	assert.Empty(t, w.want(401, "POST", "/v1/x/login", "", cookie).Cookies())
	wrong := w.want(401, "POST", "/v1/x/login", "", basic("ann", "wrong"), cookie, "Ferrite-UI: 1")
	assert.Empty(t, wrong.Cookies())
	assert.Empty(t, wrong.Header.Get("WWW-Authenticate"))
	assert.Equal(t, "http_basic", wrong.Header.Get("Ferrite-Auth"))
	assert.Contains(t, newWorld(t).want(403, "POST", "/v1/x/login", "").text, "found noauth")
}

func TestMeNamesThePlaceFields(t *testing.T) {
	t.Parallel()
	var cfg httpapi.Config
	w := newWorld(t, func(c *httpapi.Config) { c.Place = []string{"shard", "properties.rack", "extra.u"}; cfg = *c })
	assert.Equal(t, map[string]any{"site": "shard", "rack": "properties.rack", "unit": "extra.u"}, w.want(200, "GET", "/v1/x/me", "").get("place"))
	for _, cfg.Place = range [][]string{{"extra.rack"}, {"site", "rack", "unit"}} {
		_, err := httpapi.New(cfg)
		require.ErrorContains(t, err, "ui_place: wanted three fields")
	}
}
