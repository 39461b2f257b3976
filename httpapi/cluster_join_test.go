// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"crypto/tls"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster"
	"ferrite/cluster/join"
	"ferrite/httpapi"
	"ferrite/httpapi/sso/ssotest"
	"ferrite/persistence"
)

func withSponsor(cfg *httpapi.Config) {
	view := cluster.NewView(1, []cluster.Member{{Name: "c1", Gossip: "127.0.0.1:7946"}})
	cfg.Joins = &join.Sponsor{
		Name:     "c1",
		Store:    cfg.Store,
		TLS:      &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{{1}}}}},
		View:     func() *cluster.View { return view },
		Keys:     func() [][]byte { return [][]byte{make([]byte, 32)} },
		Settings: func() map[string]string { return nil },
	}
}

func (w *world) joinToken(creator string) string {
	w.t.Helper()
	return w.want(200, "POST", "/v1/x/cluster/tokens", `{"ttl":"24h"}`, creator).get("token").(string)
}

func (w *world) joinWith(status int, token string) string {
	w.t.Helper()
	body := `{"secret":"` + strings.Split(token, ".")[2] + `","name":"c2","address":"127.0.0.2"}`
	return w.want(status, "POST", "/v1/x/cluster/join", body).text
}

// forgetJoinCreators leaves the join tokens as release 0.5.0 writes them.
func (w *world) forgetJoinCreators() {
	stored, _ := w.store.Get(persistence.JoinTokensKey)
	var tokens map[string]map[string]any
	require.NoError(w.t, json.Unmarshal(stored.Value.([]byte), &tokens))
	for _, token := range tokens {
		delete(token, "creator")
	}

	text, err := json.Marshal(tokens)
	require.NoError(w.t, err)
	_, err = w.store.Commit(w.t.Context(), persistence.Tx{
		If:  []persistence.Cond{{Key: stored.Key, Rev: stored.Rev}},
		Put: []persistence.Put{{Key: stored.Key, Value: text}},
	})
	require.NoError(w.t, err)
}

func TestABlockEndsOnlyItsPersonsJoinTokens(t *testing.T) { // A4, A10
	c := newCompany(t)
	w := c.conductor(withSponsor)
	blocked := w.joinToken(c.session(w, "admins"))
	ofLocalNamesake := w.joinToken(asAnn)
	c.behavior.User = ssotest.Claims{"sub": "u-2", "preferred_username": "bob"}
	ofColleague := w.joinToken(c.session(w, "admins"))

	w.block("ann")
	w.joinWith(403, blocked)
	w.joinWith(200, ofLocalNamesake)
	w.joinWith(200, ofColleague)

	w.unblock("ann")
	assert.Contains(t, w.joinWith(403, blocked), "revoked")
}

func TestAJoinTokenNeedsTheRightsOfItsCreator(t *testing.T) { // A4
	c := newCompany(t)
	w := c.conductor(withSponsor)
	token := w.joinToken(c.session(w, "admins"))
	for _, rules := range []string{companyRoles + "blocked: [ann]", "roles: [{group: admins, role: admin, project: red}]"} {
		c.setRules(rules)
		assert.Contains(t, w.joinWith(403, token), "oidc:ann")
	}
	c.setRules(companyRoles)
	w.joinWith(200, token)

	token = w.joinToken(asAnn)
	require.NoError(t, os.WriteFile(c.accounts.users, []byte(htpasswdLine(t, "bob", "secret")), 0o600))
	assert.Contains(t, w.joinWith(403, token), "no admin")
}

func TestAnyBlockEndsAJoinTokenWithoutACreator(t *testing.T) { // A4
	w := newCompany(t).conductor(withSponsor)
	first, second := w.joinToken(asAnn), w.joinToken(asAnn)
	w.forgetJoinCreators()
	w.joinWith(200, first)
	w.block("somebody")
	assert.Contains(t, w.joinWith(403, second), "revoked")

	left := w.joinToken(asAnn) // as a block at release 0.5.0 leaves it
	w.forgetJoinCreators()
	assert.Contains(t, w.joinWith(403, left), "names no creator")
}
