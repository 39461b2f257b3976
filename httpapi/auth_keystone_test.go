// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	sdk "ferrite/client"
	"ferrite/httpapi"
	"ferrite/internal/openstack/keystone"
	"ferrite/internal/openstack/keystone/keystonetest"
	"ferrite/internal/testkit/slow"
)

// keptLog collects a server's log and audit lines.
type keptLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *keptLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *keptLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

func (l *keptLog) keep(cfg *httpapi.Config) {
	cfg.Logger = slog.New(slog.NewTextHandler(l, &slog.HandlerOptions{Level: slog.LevelDebug}))
	cfg.Audit = cfg.Logger
}

func withKeys(keys ...string) func(*httpapi.Config) {
	return func(cfg *httpapi.Config) {
		cfg.Keys = func() (all [][]byte) {
			for _, key := range keys {
				all = append(all, []byte(key))
			}
			return all
		}
	}
}

// peer is another conductor with the same Keystone, which it asks for every request.
func (c *cloud) peer(keys ...string) *world {
	tokens, err := keystone.NewValidator(keystone.Config{AuthURL: c.keystone.URL, User: "service@service", Password: keystonetest.Password, Project: "service", Timeout: time.Minute})
	require.NoError(c.t, err)
	return newWorld(c.t, withKeys(keys...), func(cfg *httpapi.Config) { cfg.Tokens = tokens })
}

// signIn returns the Cookie header of a new session.
func (c *cloud) signIn(user, scope string) string {
	cookie := c.want(200, "POST", "/v1/x/login?"+scope, "", basic(user, keystonetest.Password)).Cookies()[0]
	assert.True(c.t, cookie.HttpOnly)
	assert.Equal(c.t, http.SameSiteStrictMode, cookie.SameSite)
	assert.LessOrEqual(c.t, cookie.MaxAge, 3600, "the token lasts an hour")
	assert.NotContains(c.t, cookie.Value, "gAAAAA")
	return "Cookie: " + cookie.Name + "=" + cookie.Value
}

func TestKeystoneSessionHasTheScopeOfItsToken(t *testing.T) {
	t.Parallel()
	log := &keptLog{}
	c := newCloud(t, withKeys("key"), log.keep)
	blue, system := c.signIn("member@blue", "project=blue&domain=Default"), c.signIn("reader@system", "system=all")
	nodes := c.want(200, "GET", "/v1/nodes", "", blue)
	assert.Len(t, nodes.list("nodes"), 1)
	assert.Equal(t, "private", nodes.Header.Get("Cache-Control"))
	assert.Len(t, c.want(200, "GET", "/v1/nodes", "", system).list("nodes"), 2)
	c.want(403, "DELETE", "/v1/nodes/shared", "", system)
	c.want(403, "GET", "/v1/nodes", "", system, "Origin: http://elsewhere") // A3
	c.want(401, "GET", "/v1/nodes", "", system, "X-Auth-Token: unknown")
	assert.Equal(t, "member@blue", c.peer("rotated", "key").want(200, "GET", "/v1/x/me", "", blue).get("user"))
	c.peer("another cluster").want(401, "GET", "/v1/x/me", "", blue)
	assert.Contains(t, log.String(), "/v1/x/login")
	assert.NotRegexp(t, "gAAAAA|"+keystonetest.Password, log.String())
}

func TestKeystoneSessionEndsWithItsToken(t *testing.T) {
	t.Parallel()
	c := newCloud(t, withKeys("key"))
	peer, revoked, left := c.peer("key"), c.signIn("member@blue", "project=blue"), c.signIn(sysAdmin, "system=all")
	c.keystone.Revoke("member@blue")
	peer.want(401, "GET", "/v1/x/me", "", revoked)
	peer.want(200, "GET", "/v1/x/me", "", left)
	assert.Negative(t, c.want(204, "POST", "/v1/x/logout", "", left).Cookies()[0].MaxAge)
	c.want(401, "GET", "/v1/x/me", "", left)
	peer.want(401, "GET", "/v1/x/me", "", left)
}

func TestKeystoneSignInRefusals(t *testing.T) {
	t.Parallel()
	log := &keptLog{}
	c := newCloud(t, log.keep)
	const path = "/v1/x/login?system=all"
	right := basic(sysAdmin, keystonetest.Password)
	assert.Empty(t, c.want(401, "POST", path, "", c.signIn(sysAdmin, "system=all")).Cookies())
	assert.Empty(t, c.want(403, "POST", path, "", c.limited("POST /**"), right).Cookies())
	c.want(401, "GET", "/v1/nodes?system=all", "", right)
	for _, scope := range []string{"", "system=all&project=blue", "system=some", "system=all&tenant=blue", "project=" + strings.Repeat("p", 4096)} {
		c.want(400, "POST", "/v1/x/login?"+scope, "", right)
	}
	noRole := c.want(403, "POST", path, "", basic("guest@system", keystonetest.Password), "Ferrite-UI: 1")
	assert.Empty(t, noRole.Cookies())
	assert.Equal(t, "keystone", noRole.Header.Get("Ferrite-Auth"))

	c.keystone.Down.Store(true)
	for range 7 { // an outage is no wrong password
		c.want(503, "POST", path, "", right)
	}
	c.keystone.Down.Store(false)
	before, refused := c.keystone.Logins.Load(), int64(0)
	for refused < 20 && c.do("POST", path, "", basic(sysAdmin, "guessed")).StatusCode == http.StatusUnauthorized {
		refused++
	}
	assert.InDelta(t, 10, refused, 4, "the sixth begins a lockout, which a slow machine may outlast a few times")
	assert.Equal(t, before+refused, c.keystone.Logins.Load())
	assert.Positive(t, c.api.Stats().RefusedRequests["password"])
	assert.NotRegexp(t, "guessed|"+keystonetest.Password, log.String())
}

func TestWatchEndsWhenItsTokenExpires(t *testing.T) {
	slow.Test(t, "it waits for a token to expire")
	t.Parallel()
	c := newCloud(t)
	token := c.keystone.Token(sysAdmin)
	c.keystone.Expire(token, time.Now().Add(2*time.Second))
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	var last error
	for _, last = range c.sdk(sdk.WithToken(token)).Watch(ctx, sdk.WatchQuery{}) {
		if last != nil {
			break
		}
	}
	assert.Equal(t, http.StatusUnauthorized, sdk.Status(last), "%v", last)
}

func TestAccountThatSeesNoNodesIsLoggedOnce(t *testing.T) {
	t.Parallel()
	log := &keptLog{}
	c := newCloud(t, log.keep)
	for _, user := range []string{"admin@blue", "admin@green", "member@empty", sysAdmin} {
		c.want(200, "GET", "/v1/nodes?resource_class=none", "", c.as(user))
	}
	empty := c.peer("key")
	empty.want(200, "GET", "/v1/nodes", "", c.as("service@service"))
	assert.Zero(t, empty.api.Stats().BlindLists)
	assert.NotContains(t, log.String(), "sees none")
	for _, path := range []string{"/v1/nodes/detail", "/v1/nodes", "/v1/nodes"} {
		c.want(200, "GET", path, "", c.as("service@service"))
		c.want(200, "GET", path, "", c.as("admin@admin"))
	}
	assert.Equal(t, 2, strings.Count(log.String(), "sees none"))
	assert.Regexp(t, "user=service@service .*rbac_service_role_elevated_access", log.String())
	assert.EqualValues(t, 2, c.api.Stats().BlindLists)
}
