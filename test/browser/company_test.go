// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"encoding/json"
	"io"
	"net/http/httptest"
	"regexp"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/clusterkey"
	"ferrite/internal/host/launch/launchtest"
	"ferrite/internal/testkit/testwait"
)

// company is a cluster with the provider's confidential client, and a browser for which the two are different sites.
type company struct {
	*site
	provider *provider
	tab      *tab
}

// dashboard returns the browser's address of a conductor's dashboard.
func (c company) dashboard(i int) string { return named(c.conductors[i].url, "metal.test") + "/ui/" }

// The steps share one cluster and one browser. Each of them begins on the sign-in page.
func TestCompanySignIn(t *testing.T) {
	o := newProvider(t)
	c := company{site: newSite(t, 3, o.flags("confidential")...), provider: o}
	c.call("POST", "nodes", map[string]any{"name": "ours", "driver": "fake-hardware", "owner": "team-a"})
	c.call("POST", "nodes", map[string]any{"name": "theirs", "driver": "fake-hardware", "owner": "team-c"})
	c.tab = browse(t, c.dashboard(0)+"#nodes?q=ours")
	o.Redirects = []string{c.dashboard(0)}

	c.adminGetsInWithoutTheProvider()
	o.start()
	c.sessionWorksAtEveryConductor()
	c.wrongAnswersAreRefused()
	c.apiChecksAccessTokens()
	c.commandsWorkAfterLogin()
	c.doctorFindsWrongSettings()
	c.providerChangesItsKeys()
	c.adminComesBackFromADeadProvider()
}

func (c company) adminGetsInWithoutTheProvider() {
	p := c.tab
	p.until(`document.activeElement.innerText === %q`, companyButton)
	p.audit("sign-in-company")
	p.click(companyButton)
	p.sees("[role=alert]", "does not answer as it should.*local password")
	p.auditOnPhone("sign-in-issuer-down")
	p.signIn("admin").signOut()
}

func (c company) sessionWorksAtEveryConductor() {
	p := c.tab
	c.provider.signIn(p, "ann")
	p.sees("header", "oidc:ann@example.com · admin")
	p.sees("tbody", "ours")
	assert.Equal(c.t, c.dashboard(0)+"#nodes?q=ours", eval[string](p, "location.href"))
	assert.Equal(c.t, "{}", eval[string](p, "document.cookie + JSON.stringify(sessionStorage)"))
	history, err := chromedp.Call(p.ctx, page.GetNavigationHistory, cdp.Empty{})
	require.NoError(c.t, err)
	for _, entry := range history.Entries {
		assert.NotContains(c.t, entry.URL, "code=")
	}

	p.do(chromedp.Navigate(c.dashboard(1) + "#tokens"))
	p.click("Create a token")
	c.accepts(p.createToken("anns", "manager"), "token:anns manager")
	p.click("Close")
	p.sees("li.card", `oidc:ann@example.com[^]*Creator must sign in by`)
	p.do(chromedp.Navigate(c.dashboard(0)))

	c.startWith("prompt", "login") // ann's session must not hide the refusal
	c.provider.admit(p, "eve")
	p.sees("[role=alert]", "eve@example.com.* has no role here.*<img src=x")
	p.auditOnPhone("sign-in-refused")
	p.click("Keep that session")
	p.sees("header", "oidc:ann@example.com")
	p.signOut()
}

// startWith begins a sign-in as the button does, but sets one parameter on the way to the provider.
func (c company) startWith(name, value string) {
	url := eval[string](c.tab, `fetch("../v1/x/oidc/start", { method: "POST", body: "{}" }).then(r => r.json()).then(({ url }) => {
		const changed = new URL(url);
		changed.searchParams.set(%q, %q);
		return changed.href;
	})`, name, value)
	c.tab.do(chromedp.Navigate(url))
}

// seesRefusal waits for the reason, and checks that there is no session.
func (c company) seesRefusal(pattern string) {
	c.t.Helper()
	c.tab.sees("[role=alert]", pattern)
	assert.Empty(c.t, eval[string](c.tab, "location.search"))
	assert.Equal(c.t, 401, eval[int](c.tab, `(await fetch("../v1/x/me", { headers: { "Ferrite-UI": "1" } })).status`))
}

func (c company) wrongAnswersAreRefused() {
	p := c.tab
	c.provider.signIn(p, "eve")
	c.seesRefusal("has no role here")
	p.click(companyButton)
	p.click("[ Cancel ]")
	c.seesRefusal("The issuer has refused the sign-in .access_denied")
	for _, name := range []string{"state", "nonce"} {
		c.startWith(name, "of-another-sign-in")
		c.provider.admit(p, "ann")
		c.seesRefusal("has the wrong " + name)
	}
}

func (c company) apiChecksAccessTokens() {
	o, other := c.provider, newProvider(c.t)
	shortLived := o.accessToken("urn:short-lived")
	c.accepts(o.accessToken("urn:right"), "oidc:pipeline reader")
	c.refuses(o.accessToken("urn:other-audience"), `audience is "payroll": wanted "confidential"`)
	c.refuses(o.accessToken("urn:hmac"), `algorithm is "HS256"`)
	other.Redirects = o.Redirects
	other.start()
	c.refuses(other.accessToken("urn:right"), `issuer is "`+other.Issuer)
	other.stop()
	testwait.Within(c.t, patience, "the token ends", func() bool { _, err := c.whoHas(shortLived); return err != nil })
	c.refuses(shortLived, "The token expired at")
}

// approveLogin runs "ferrite login", approves its code in the browser, and returns what the command has said.
func (o *provider) approveLogin(p *tab, sh shell, user string, flags ...string) string {
	login, prompt := sh.command(append([]string{"login"}, flags...)...), regexp.MustCompile(`Open (\S+) in a browser, and enter the code (\S+)\n`)
	login.Stdout = io.Discard
	command := launchtest.Start(o.t, "ferrite login", login, logShown)
	testwait.Within(o.t, patience, "the command shows a code", func() bool { return prompt.MatchString(command.String()) })
	shown, back := prompt.FindStringSubmatch(command.String()), eval[string](p, "location.href")
	p.do(chromedp.Navigate(shown[1]))
	p.fill("[name=user_code]", shown[2])
	p.click("Continue")
	p.sees("h1", "Confirm Device")
	p.click("Continue")
	o.admit(p, user)
	p.sees("h1", "Success")
	p.do(chromedp.Navigate(back))
	<-command.Done
	require.Zero(o.t, login.ProcessState.ExitCode())
	return command.String()
}

func (c company) commandsWorkAfterLogin() {
	sh := newShell(c.t, c.conductors[2].url)
	assert.Contains(c.t, c.provider.approveLogin(c.tab, sh, "bob"), "Signed in as oidc:bob@example.com, with the role operator in the project team-a")
	nodes := sh.run("node", "list")
	assert.Contains(c.t, nodes, "ours")
	assert.NotContains(c.t, nodes, "theirs")
	c.accepts(sh.run("token", "create", "bobs", "--role", "operator"), "token:bobs operator")
}

// diagnose returns the status of each check of the company sign-in by "ferrite doctor".
func diagnose(sh shell, flags []string) map[string]string {
	out, _ := sh.command(append([]string{"doctor", "--no-probe", "-o", "json", "--data-dir", sh.t.TempDir()}, flags...)...).Output() // other checks may fail
	var report struct {
		Findings []struct{ Area, Check, Status string }
	}
	require.NoError(sh.t, json.Unmarshal(out, &report))
	statuses := map[string]string{}
	for _, f := range report.Findings {
		if f.Area == "sign-in" {
			statuses[f.Check] = f.Status
		}
	}
	return statuses
}

func (c company) doctorFindsWrongSettings() {
	sh, o, registered := newShell(c.t, c.url()), c.provider, named(c.url(), "metal.test")
	want := map[string]string{"issuer": "ok", "clock": "ok", "flows": "ok", "client": "ok", "redirect": "warn"} // it is not encrypted
	assert.Equal(c.t, want, diagnose(sh, o.flags("confidential", "--public-endpoint", registered)))
	assert.Equal(c.t, "fail", diagnose(sh, o.flags("confidential", "--public-endpoint", registered+"/other"))["redirect"])
	want["client"] = "fail"
	assert.Equal(c.t, want, diagnose(sh, o.flags("confidential", "--public-endpoint", registered, "--oidc-client-secret", "wrong")))
}

func (c company) providerChangesItsKeys() {
	p, o := c.tab, c.provider
	ofOldKey := o.accessToken("urn:right")
	o.start()
	o.signIn(p, "ann")
	p.sees("header", "oidc:ann@example.com")
	p.signOut()
	c.refuses(ofOldKey, "signature fits none of the keys")

	o.Algorithm = "HS256"
	o.start()
	o.signIn(p, "ann")
	c.seesRefusal(`algorithm is "HS256"`)
}

// The conductor still has the provider's description, so it sends the browser there.
func (c company) adminComesBackFromADeadProvider() {
	p := c.tab
	c.provider.stop()
	p.click(companyButton)
	p.until(`location.protocol === "chrome-error:" && (history.back(), true)`)
	p.signIn("admin")
}

func TestProjectsUserWithAPublicClientBehindAProxy(t *testing.T) {
	o, front := newProvider(t), newProxy(t, httptest.NewTLSServer, "")
	flags := o.flags("public", "--public-endpoint", front.url, "--cluster-key-file", writeFile(t, "key", clusterkey.New()))
	s := newSite(t, 1, flags...)
	for name, owner := range map[string]string{"a1": "team-a", "b1": "team-b", "c1": "team-c"} {
		s.call("POST", "nodes", map[string]any{"name": name, "driver": "fake-hardware", "owner": owner})
	}
	front.route(s.url())
	o.Redirects, o.NoUserInfo = []string{front.url + "/ui/"}, true
	o.start()
	sh := newShell(t, s.url())
	assert.Equal(t, map[string]string{"issuer": "ok", "clock": "ok", "flows": "ok", "client": "ok", "redirect": "ok"}, diagnose(sh, flags))

	p := browse(t, front.url+"/ui/#nodes")
	p.click(companyButton)
	p.sees("h1", "Sign-in")
	assert.Empty(t, eval[string](p, "document.referrer"))
	o.admit(p, "bob")
	p.sees("header", "oidc:bob@example.com · team-a · operator")
	p.finds("", "a1")
	p.auditOnPhone("project-nodes")
	for fragment, shows := range map[string]string{
		"map": "1 node", "problems": "Problems", "cluster": "may not see", "consoles": "onsole", "firmware": "Firmware", "jobs": "no jobs", "tokens": "no tokens",
	} {
		p.visit(fragment)
		p.sees("main", shows)
		assert.Empty(t, eval[[]string](p, `$$(".error").map(e => e.innerText)`), fragment)
	}
	p.visit("node=a1")
	p.click("Power")
	p.click("Power on")
	p.sees("#power", "^on$")
	p.signOut()

	signInTo := func(project string) {
		p.until(`$("details") && ($("details").open = true)`)
		p.fill("[name=project]", project)
		o.signIn(p, "bob")
	}
	signInTo("team-c")
	p.sees("[role=alert]", `none in the project "team-c", but has one in "team-a" and "team-b"`)
	signInTo("team-b")
	p.sees("header", "team-b · reader")
	p.finds("", "b1")

	// The session is too old for a conductor with the same key and a shorter limit.
	front.route(newSite(t, 1, append(flags, "--oidc-session-lifetime", "1s")...).url())
	p.sees("[role=status]", "Your session has ended")
	p.audit("sign-in-again")
	front.route(s.url())
	o.signIn(p, "bob")
	p.sees("header", "team-b · reader")
	p.sees("tbody", "b1")

	assert.Contains(t, o.approveLogin(p, sh, "bob", "--project", "team-b"), "with the role reader in the project team-b")
}
