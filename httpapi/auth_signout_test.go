// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/persistence"
)

// failingLog takes no writes while it fails.
type failingLog struct {
	persistence.Store
	fails atomic.Bool
}

func (l *failingLog) Commit(ctx context.Context, tx persistence.Tx) (node.Rev, error) {
	if l.fails.Load() {
		return 0, persistence.ErrNoQuorum
	}
	return l.Store.Commit(ctx, tx)
}

// signInCluster is what the conductors of one test share.
type signInCluster struct {
	log      failingLog
	restored atomic.Bool
}

// join gives a conductor the records of the first one.
func (c *signInCluster) join(cfg *httpapi.Config) {
	if c.log.Store == nil {
		c.log.Store = cfg.Store
	}
	cfg.Store = &c.log
	cfg.Lineage = func() httpapi.Lineage {
		return httpapi.Lineage{Cluster: map[bool]string{false: "a", true: "b"}[c.restored.Load()]}
	}
	withKeys("key")(cfg)
}

// eachSignIn runs a test with two conductors for each kind of session. signIn returns the header of a new session of one user.
func eachSignIn(t *testing.T, test func(t *testing.T, c *signInCluster, w, peer *world, signIn func() string)) {
	t.Helper()
	t.Parallel()
	t.Run("password", func(t *testing.T) {
		c, a := &signInCluster{}, newAccounts(t)
		w := newWorld(t, a.withTokens, c.join)
		test(t, c, w, newWorld(t, a.withTokens, c.join), func() string { return w.session("ann") })
	})
	for name, header := range map[string]string{"company": "Cookie: ferrite=", "ferrite login": "X-Auth-Token: "} {
		t.Run(name, func(t *testing.T) {
			c, issuer := &signInCluster{}, newCompany(t)
			w := issuer.conductor(c.join)
			test(t, c, w, issuer.conductor(c.join), func() string {
				return strings.Replace(issuer.session(w, "admins"), "Cookie: ferrite=", header, 1)
			})
		})
	}
	t.Run("keystone", func(t *testing.T) {
		c := &signInCluster{}
		cloud := newCloud(t, c.join)
		peer := newWorld(t, c.join, func(cfg *httpapi.Config) { cfg.Tokens = validatorOf(t, cloud.keystone) })
		test(t, c, cloud.world, peer, func() string { return cloud.signIn(sysAdmin, "system=all") })
	})
}

func TestSigningOutEndsOneSessionOnAllConductors(t *testing.T) { // A12
	eachSignIn(t, func(t *testing.T, c *signInCluster, w, peer *world, signIn func() string) {
		left, other := signIn(), signIn()
		peer.want(200, "GET", "/v1/nodes", "", left)
		for range 2 {
			w.want(204, "POST", "/v1/x/logout", "", left)
		}
		for _, at := range []*world{w, peer} {
			at.want(401, "GET", "/v1/x/me", "", left)
			at.want(401, "POST", "/v1/nodes", `{"driver":"fake-hardware"}`, left)
			at.want(200, "GET", "/v1/nodes", "", other)
		}

		c.restored.Store(true)
		assert.Contains(t, peer.want(401, "GET", "/v1/nodes", "", other).text, "restored")
		peer.want(200, "GET", "/v1/nodes", "", signIn())
	})
}

func TestASignOutThatIsNotStoredFailsAndCanBeRepeated(t *testing.T) {
	eachSignIn(t, func(t *testing.T, c *signInCluster, w, peer *world, signIn func() string) {
		session := signIn()
		peer.want(200, "GET", "/v1/nodes", "", session)
		c.log.fails.Store(true)
		assert.Empty(t, w.want(503, "POST", "/v1/x/logout", "", session).Cookies())
		c.log.fails.Store(false)
		w.want(204, "POST", "/v1/x/logout", "", session)
		peer.want(401, "GET", "/v1/nodes", "", session)
	})
}

func TestSigningOutEndsAWatch(t *testing.T) { // A12
	c := newCompany(t)
	w := c.conductor()
	cookie := c.session(w, "admins")
	w.endsWatch(strings.TrimPrefix(cookie, "Cookie: ferrite="), 401, func() { w.want(204, "POST", "/v1/x/logout", "", cookie) })
}
