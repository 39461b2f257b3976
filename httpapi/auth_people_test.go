// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"encoding/json"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/fake"
	"ferrite/httpapi"
	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/sso/ssotest"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

func (w *world) roleOf(credential string) any {
	w.t.Helper()
	return w.want(200, "GET", "/v1/x/me", "", credential).get("role")
}

// refusalOf returns why a credential cannot list nodes.
func (w *world) refusalOf(status int, credential string) any {
	w.t.Helper()
	return w.want(status, "GET", "/v1/nodes", "", credential).text
}

func (w *world) block(user string) answer {
	w.t.Helper()
	return w.want(200, "POST", "/v1/x/blocks", `{"user":"`+user+`"}`, asAnn)
}

func (w *world) unblock(user string) {
	w.t.Helper()
	w.want(200, "POST", "/v1/x/blocks/lift", `{"user":"`+user+`"}`, asAnn)
}

// withoutPeople is a log that refuses the records of persons. Credentials then have copies of the sign-in, like those of release 0.4.0.
type withoutPeople struct {
	persistence.Store
	records atomic.Bool // it takes them from now on
}

func (l *withoutPeople) wrap(cfg *httpapi.Config) {
	l.Store = cfg.Store
	cfg.Store = l
}

func (l *withoutPeople) Commit(ctx context.Context, tx persistence.Tx) (node.Rev, error) {
	for _, put := range tx.Put {
		if strings.HasPrefix(put.ID, persistence.PersonPrefix) && !l.records.Load() {
			return 0, persistence.ErrDiskLow
		}
	}
	return l.Store.Commit(ctx, tx)
}

// forgetPeople leaves the log as release 0.4.0 would have written it.
func (w *world) forgetPeople() {
	absent := persistence.Key{Kind: persistence.KindSetting, ID: "absent"}
	tx := persistence.Tx{If: []persistence.Cond{{Key: absent}}}
	w.store.Scan(persistence.KindSetting, persistence.PersonPrefix, func(r persistence.Record) bool { tx.Del = append(tx.Del, r.Key); return true })
	_, err := w.store.Commit(w.t.Context(), tx)
	require.NoError(w.t, err)
}

func TestASessionCreatesAndManagesTokensOnlyInItsScope(t *testing.T) { // A7
	c := newCompany(t)
	w := c.conductor()
	w.newToken(c.session(w, "admins"), `"name":"wide","role":"admin"`)
	blue := cookieOf(c.signIn(w, 200, `{"project":"blue"}`, "admins"), "ferrite")
	assert.Contains(t, w.want(403, "POST", "/v1/x/tokens", `{"name":"red","role":"admin","project":"red"}`, blue).text, "one scope")
	w.newToken(blue, `"name":"blue","role":"admin"`)
	assert.Equal(t, []string{"blue:active"}, w.tokens(blue))
	w.want(404, "DELETE", "/v1/x/tokens/wide", "", blue)

	reader := c.session(w, "staff", "red")
	assert.Contains(t, w.want(403, "POST", "/v1/x/tokens", `{"name":"red","role":"manager","project":"red"}`, reader).text, "sign in with that project")
}

func TestASessionKeepsTheScopeOfItsSignIn(t *testing.T) { // A9
	c := newCompany(t)
	w := c.conductor()
	w.want(201, "POST", "/v1/nodes", `{"name":"n","owner":"blue","driver":"fake-hardware"}`, asAnn)
	red := c.session(w, "red")
	system := c.session(w, "red", "admins")
	w.want(404, "DELETE", "/v1/nodes/n", "", red)
	w.want(200, "GET", "/v1/nodes/n", "", system)

	c.session(w, "red", "blue")
	assert.Equal(t, "red", w.want(200, "GET", "/v1/x/me", "", red).get("project"))
	assert.Contains(t, w.refusalOf(403, system), "sign in again")

	c.session(w, "blue")
	assert.Contains(t, w.refusalOf(403, red), "sign in again")
}

func TestASessionWithoutAStampHasEnded(t *testing.T) { // A12
	c := newCompany(t)
	w := c.conductor()
	signer := auth.Signer(func() [][]byte { return [][]byte{[]byte("key")} })
	signedIn := time.Now().Add(-time.Minute).Format(time.RFC3339)
	content := `{"Person":{"Issuer":"` + c.URL + `","Subject":"u-1","Name":"ann","SignedIn":"` + signedIn + `"}}`
	session := bearer("ferrite-session_" + signer.Seal(time.Now().Add(time.Hour), content))

	c.session(w, "admins")
	assert.Contains(t, w.refusalOf(401, session), "upgrade")
}

func TestTheNewestSignInLimitsAllCredentials(t *testing.T) { // A9
	c := newCompany(t)
	w := c.conductor()
	first := c.session(w, "admins")
	token := bearer(w.newToken(first, `"name":"ci","role":"admin"`))
	c.session(w, "staff")
	assert.Equal(t, []any{"reader", "reader"}, []any{w.roleOf(first), w.roleOf(token)})
	w.want(403, "POST", "/v1/x/tokens", `{"name":"again","role":"admin"}`, first)
	c.signIn(w, 403, "", "guests")
	assert.Contains(t, w.refusalOf(403, first), "guests")
	assert.Contains(t, w.refusalOf(401, token), "guests")
}

func TestANewRuleAppliesWithoutASignIn(t *testing.T) { // A9
	c := newCompany(t)
	w := c.conductor()
	session := c.session(w, "admins", "new-team")
	token := bearer(w.newToken(session, `"name":"ci","role":"admin"`))
	c.setRules("roles: [{group: new-team, role: admin}]")
	assert.Equal(t, []any{"admin", "admin"}, []any{w.roleOf(session), w.roleOf(token)})
	c.setRules("roles: [{claims: {department: metal}, role: admin}]")
	assert.Contains(t, w.refusalOf(403, session), "must sign in again")
	assert.Contains(t, w.refusalOf(401, token), "must sign in again")
}

func TestASecondFactorStaysWithItsSession(t *testing.T) {
	c := newCompany(t)
	c.setRules("roles: [{group: staff, role: reader}, {group: staff, claims: {amr: mfa}, role: admin}]")
	w := c.conductor()
	plain := c.session(w, "staff")
	c.behavior.User = ssotest.Claims{"amr": []string{"pwd", "mfa"}}
	strong := c.session(w, "staff")
	assert.Equal(t, []any{"reader", "admin"}, []any{w.roleOf(plain), w.roleOf(strong)})
	w.want(403, "POST", "/v1/x/tokens", `{"name":"up","role":"admin"}`, plain)
}

func TestCopiesStayOnlyUntilASignInIsRecorded(t *testing.T) {
	c := newCompany(t)
	log := &withoutPeople{}
	w := c.conductor(log.wrap)
	copied := func() []string {
		var token struct {
			Creator struct{ Person struct{ Matched []string } }
		}
		stored, _ := w.store.Get(persistence.Key{Kind: persistence.KindSetting, ID: "api-token/ci"})
		require.NoError(t, json.Unmarshal(stored.Value.([]byte), &token))
		return token.Creator.Person.Matched
	}
	old := c.session(w, "admins")
	token := bearer(w.newToken(old, `"name":"ci","role":"admin"`))
	assert.Len(t, copied(), 1)
	log.records.Store(true)
	assert.Equal(t, []any{"admin", "admin"}, []any{w.roleOf(old), w.roleOf(token)})

	current := c.session(w, "admins")
	assert.Empty(t, copied())
	assert.Equal(t, "admin", w.roleOf(token))
	w.forgetPeople()
	assert.Contains(t, w.refusalOf(401, token), "signs in")
	assert.Contains(t, w.refusalOf(401, current), "Sign in again")
}

func TestWithheldGroupsDemoteNobodySilently(t *testing.T) { // A9
	t.Parallel()
	t.Run("with a record", func(t *testing.T) { withholdGroups(t, true) })
	t.Run("with only a token", func(t *testing.T) { withholdGroups(t, false) })
}

func withholdGroups(t *testing.T, recorded bool) {
	c := newCompany(t)
	c.setRules(companyRoles + "- {claims: {sub: u-1}, role: reader}")
	log := &withoutPeople{}
	log.records.Store(recorded)
	w := c.conductor(log.wrap)
	token := bearer(w.newToken(c.session(w, "admins"), `"name":"ci","role":"admin"`))
	log.records.Store(true)
	c.behavior.User = ssotest.Claims{"groups": nil, "hasgroups": true}
	for range 2 {
		done := c.signIn(w, 200, "")
		assert.Contains(t, done.get("warning"), `withheld the claim "groups"`)
		assert.Contains(t, w.want(200, "GET", "/v1/x/me", "", cookieOf(done, "ferrite")).get("warning"), "withheld")
		assert.Equal(t, "admin", w.roleOf(token))
	}
	assert.Contains(t, w.want(200, "GET", "/v1/x/tokens", "", asAnn).text, "withheld")
	c.behavior.User = nil
	assert.Nil(t, c.signIn(w, 200, "", "guests").get("warning"))
	assert.Equal(t, "reader", w.roleOf(token))
}

func TestUserInfoMattersOnlyWhereARuleNeedsIt(t *testing.T) {
	c := newCompany(t)
	c.setRules(companyRoles + "- {claims: {upn: ann@corp}, role: admin}\n- {claims: {email: ops@example.com}, role: operator}")
	c.behavior = ssotest.Behavior{Thin: true, NoUserInfo: true, User: ssotest.Claims{"upn": "ann@corp"}}
	done := c.signIn(c.conductor(), 200, "")
	assert.Equal(t, []any{"admin", nil}, []any{done.get("role"), done.get("warning")})
	c.behavior.User = nil
	c.signIn(c.conductor(), 503, "", "admins")

	c.behavior = ssotest.Behavior{Bare: true, User: ssotest.Claims{"email": "Ops@Example.com", "email_verified": true}}
	done = c.signIn(c.conductor(), 200, "", "guests")
	assert.Equal(t, []any{"oidc:ann", "operator"}, []any{done.get("user"), done.get("role")})
}

func TestARefusalNamesTheClaim(t *testing.T) {
	c := newCompany(t)
	c.setRules("roles: [{claims: {email: ops@example.com}, role: admin}, {claims: {repository: metal, ref: main}, role: admin}]")
	w := c.conductor()
	c.behavior.User = ssotest.Claims{"email": "ops@example.com"}
	assert.Contains(t, c.signIn(w, 403, "").text, "email_verified")
	text := w.want(403, "GET", "/v1/nodes", "", bearer(c.Token(ssotest.Claims{"repository": "metal", "ref": "dev"}))).fault(t)["faultstring"]
	assert.Contains(t, text, `The claim "ref" is "dev"`)
	assert.NotRegexp(t, "groups|email|main", text)
}

func TestABlockHoldsForEveryCredential(t *testing.T) { // A10
	c := newCompany(t)
	w := c.conductor(func(cfg *httpapi.Config) {
		cfg.VNC.TokenTimeout, cfg.Screen = time.Hour, func(*node.Node) bmc.Screen { return fake.Graphical(fake.Config{}).Screen }
	})
	c.behavior.User = ssotest.Claims{"oid": "o-1", "tid": "t-1", "preferred_username": "ann@corp"}
	session := c.session(w, "admins")
	token := bearer(w.newToken(session, `"name":"ci","role":"admin"`))
	w.want(201, "POST", "/v1/nodes", `{"name":"n","driver":"fake-hardware","console_interface":"fake-graphical"}`, asAnn)
	graphical{w}.enable("true")
	link, err := url.Parse(w.want(200, "GET", "/v1/nodes/n/states/console", "", session).get("console_info").(map[string]any)["url"].(string))
	require.NoError(t, err)
	screen := "/" + link.Query().Get("path")
	ofIssuer := map[string]string{
		"Okta":  c.Token(ssotest.Claims{"sub": "login", "uid": "u-1", "preferred_username": nil}),
		"Entra": c.Token(ssotest.Claims{"sub": "pairwise", "oid": "o-1", "tid": "t-1", "upn": "Ann@corp", "preferred_username": nil}),
	}
	check := func(how string) {
		assert.Contains(t, w.refusalOf(403, session), "blocked", how)
		assert.Contains(t, w.refusalOf(401, token), "blocked", how)
		for form, text := range ofIssuer {
			assert.Contains(t, w.refusalOf(403, bearer(text)), "blocked", "%s, %s", how, form)
		}
		w.want(403, "GET", screen, "")
		c.signIn(w, 403, "", "admins")
		assert.Contains(t, w.want(200, "GET", "/v1/x/policy/explain?verb=node:get&user=oidc:ann@corp", "", asAnn).get("source"), "blocked", how)
		w.want(200, "GET", "/v1/nodes", "", bearer(c.Token(ssotest.Claims{"sub": "u-2", "preferred_username": "bob"})))
	}
	_, whole, _ := strings.Cut(session, "=")
	for _, user := range []string{c.URL + "#u-1", "oidc:ann@corp", whole, ofIssuer["Okta"], ofIssuer["Entra"]} {
		w.want(200, "GET", screen, "")
		assert.Len(t, w.block(user).list("people"), 1)
		check(user)
		w.unblock("ann@corp")
	}
	assert.NotRegexp(t, "ferrite-session_|eyJ", w.audit.String())
	for _, user := range []string{c.URL + "#u-1", "ann@corp"} {
		c.setRules(companyRoles + "blocked: ['" + user + "']")
		check("the file with " + user)
	}
	c.setRules(companyRoles)
	unbound, _, _ := strings.Cut(screen, "~")
	w.want(403, "GET", unbound, "")
	w.endsWatch(whole, 403, func() { w.block("ann@corp") })
}

func TestABlockFollowsThePersonAndNotTheName(t *testing.T) { // A10
	c := newCompany(t)
	w := c.conductor()
	c.session(w, "admins")
	w.block("ann")
	c.behavior.User = ssotest.Claims{"preferred_username": "renamed"}
	c.signIn(w, 403, "", "admins")
	w.unblock("ann")

	w.block(c.URL + "#u-1")
	c.behavior.User = ssotest.Claims{"sub": "u-2"}
	assert.Equal(t, "admin", w.roleOf(c.session(w, "admins")), "another person of that name")
	assert.Len(t, w.want(200, "GET", "/v1/x/people", "", asAnn).list("people"), 2)
}

func TestABlockByNameFindsAPersonWithoutARecordByAnAPIToken(t *testing.T) { // A10
	c := newCompany(t)
	w := c.conductor()
	w.newToken(c.session(w, "admins"), `"name":"ci","role":"admin"`)
	w.forgetPeople()
	nameless := bearer(c.Token(ssotest.Claims{"preferred_username": nil, "email": nil}))
	w.want(200, "GET", "/v1/nodes", "", nameless)
	w.block("ann")
	assert.Contains(t, w.refusalOf(403, nameless), "blocked")
}

func TestBadRequestsForBlocks(t *testing.T) {
	c := newCompany(t)
	w := c.conductor()
	for _, user := range []string{"", "oidc:", `a\nb`, "token:ci", "ferrite-session_1.x", "eyJ.a.b", w.newToken(asAnn, `"name":"ci","role":"reader"`)} {
		w.want(400, "POST", "/v1/x/blocks", `{"user":"`+user+`"}`, asAnn)
	}
	w.want(403, "POST", "/v1/x/blocks", `{"user":"ann"}`, asOperator)
	w.want(404, "POST", "/v1/x/blocks/lift", `{"user":"ann"}`, asAnn)
	assert.Empty(t, w.want(200, "GET", "/v1/x/blocks", "", asAnn).list("blocks"))
}

func TestAfterARestoreBlocksWaitForAnAdmin(t *testing.T) { // A10, L6
	c := newCompany(t)
	w := c.conductor()
	w.block("somebody")
	session := c.session(w, "admins")
	c.restores.Add(1)
	assert.Contains(t, w.refusalOf(401, session), "restored")
	assert.Contains(t, w.want(200, "GET", "/v1/x/me", "", asAnn).get("warning"), "ferrite person confirm")
	c.behavior.User = ssotest.Claims{"sub": "u-2"}
	assert.Equal(t, "reader", w.roleOf(c.session(w, "staff")), "the issuer still vouches for this one")
	w.want(403, "POST", "/v1/x/blocks/confirm", "", c.session(w, "admins"))
	w.block("another")
	assert.Equal(t, true, w.want(200, "GET", "/v1/x/blocks", "", asAnn).get("unconfirmed"))
	assert.Equal(t, false, w.want(200, "POST", "/v1/x/blocks/confirm", "", asAnn).get("unconfirmed"))
	assert.Contains(t, w.refusalOf(401, session), "restored", "its sign-out may have been lost")
}

func TestASessionNeedsOneReadIndexAndReadsWithoutIt(t *testing.T) { // A10, R4
	c, r := newCompany(t), &replica{refuses: true}
	w := c.conductor(func(cfg *httpapi.Config) {
		r.Store = cfg.Store.(*memory.Store)
		cfg.Store = r
	})
	session := c.session(w, "admins")
	for _, path := range []string{"/v1/nodes", "/v1/x/me"} {
		before := r.looks()
		w.want(200, "GET", path, "", session)
		assert.Equal(t, 1, r.looks()-before, path)
	}
	r.lose(time.Now().Add(-time.Hour))
	assert.NotEmpty(t, w.want(200, "GET", "/v1/nodes", "", session).Header.Get(httpapi.HeaderStale))
	w.want(503, "POST", "/v1/nodes", `{"driver":"fake-hardware"}`, session)
}

func TestWithoutALeaderOnlyAPasswordGetsABackup(t *testing.T) { // A10
	c := newCompany(t)
	r := &replica{refuses: true}
	w := c.conductor(func(cfg *httpapi.Config) {
		r.Store = cfg.Store.(*memory.Store)
		cfg.Store = r
	})
	w.useTCP(t)
	persons := []string{c.session(w, "admins"), bearer(c.Token(ssotest.Claims{"groups": []string{"admins"}}))}
	for _, person := range persons {
		w.want(200, "GET", "/v1/x/backup", "", person)
	}

	const acceptStale = httpapi.HeaderStale + ": 1"
	for _, silence := range []time.Duration{3 * time.Second, time.Hour} {
		r.lose(time.Now().Add(-silence))
		for _, person := range persons {
			assert.Contains(t, w.want(503, "GET", "/v1/x/backup", "", person, acceptStale).text, "password of an admin")
		}
		w.want(200, "GET", "/v1/x/backup", "", asAnn, acceptStale)
	}
}

func TestNoCredentialReachesTheAuditLog(t *testing.T) { // L3
	c := newCompany(t)
	w := c.conductor()
	_, session, _ := strings.Cut(c.session(w, "admins"), "=")
	_, cookie, _ := strings.Cut(w.session("ann"), "=")
	ofIssuer := c.Token(nil)
	for _, text := range []string{session, ofIssuer} {
		assert.Contains(t, w.want(404, "DELETE", "/v1/x/tokens/"+text, "", asAnn).text, "ferrite person block")
	}
	join, keystone := "ferrite1."+strings.Repeat("ab", 32)+"."+strings.Repeat("JOIN", 7), "gAAAAA"+strings.Repeat("Key5", 20)
	for _, text := range []string{session, ofIssuer, cookie, join, keystone} {
		w.do("DELETE", "/v1/x/tokens/"+text, "", asAnn)
		w.do("DELETE", "/v1/nodes/"+text, "", asAnn)
		assert.NotContains(t, w.audit.String(), text[len(text)-20:])
	}
}

func TestAFaultyRulesFileStopsNoConductorAndFailsNoJob(t *testing.T) {
	c := newCompany(t)
	require.NoError(t, os.Remove(c.settings.RolesFile))
	w := c.conductor()
	uuid := w.want(201, "POST", "/v1/nodes", `{"driver":"fake-hardware"}`, asAnn).get("uuid").(string)
	assert.Contains(t, c.signIn(w, 403, "", "admins").text, "cannot be used")

	job := &inventory.Job{User: "oidc:ann", Spec: inventory.JobSpec{Verb: inventory.JobMaintenance, Target: "off"}}
	job.Caller = `{"Via":{"Person":{"Issuer":"` + c.URL + `","Subject":"u-1","SignedIn":"2026-01-01T00:00:00Z"}}}`
	send := func() int {
		status, _ := w.api.SendJobRequest(t.Context(), job, "", inventory.JobTarget{UUID: uuid}, node.Ticket{})
		return status
	}
	assert.Equal(t, 503, send(), "the runner repeats it")
	c.setRules(companyRoles)
	assert.Equal(t, 403, send())
}
