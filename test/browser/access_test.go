// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"

	"ferrite/client"
	"ferrite/internal/openstack/keystone/keystonetest"
)

func TestRolesBehindAProxy(t *testing.T) {
	s := newSite(t, 1, withUsers(t)...).enroll(1, 1)
	p := browse(t, newProxy(t, httptest.NewServer, s.url()).url+"/ui#node=r1n1")
	p.fill("[name=user]", "reader")
	p.fill("[name=password]", "wrong"+kb.Enter)
	p.sees("[role=alert]", "Incorrect")
	p.audit("sign-in")

	for _, user := range []string{"reader", "operator", "admin"} {
		p.signIn(user)
		assert.Empty(t, eval[string](p, "document.cookie"))
		p.sees("#power", "^on$")
		assert.Equal(t, user != "reader", eval[bool](p, `!!$(".node-heading button")`), "%s has buttons", user)
		if user == "reader" {
			assert.Equal(t, 403, eval[int](p, `(await fetch("../v1/nodes/r1n1/maintenance", { method: "DELETE" })).status`))
		}
		p.click("Nodes")
		p.sees("#total", "1 node")
		assert.Equal(t, user == "admin", eval[bool](p, `!!$("a[href='#enroll']")`), "%s may enroll", user)
		p.click("r1n1")
		p.sees("h1", "r1n1")
		p.sees("header", user+" · "+user)
		p.signOut()
	}
	p.sees("button", "Sign in")
}

func TestSignInWithKeystone(t *testing.T) {
	identity := keystonetest.Start(t)
	s := newSiteAs(t, 1, client.WithToken(identity.Token("admin@system")), "--auth-strategy", "keystone", "--keystone-authtoken-auth-url", identity.URL,
		"--keystone-authtoken-username", "service@service", "--keystone-authtoken-password", keystonetest.Password, "--keystone-authtoken-project-name", "service")
	s.call("POST", "nodes", map[string]any{"name": "ours", "driver": "fake-hardware", "owner": "blue-id"})
	s.call("POST", "nodes", map[string]any{"name": "theirs", "driver": "fake-hardware", "owner": "red-id"})
	p := browse(t, s.url()+"/ui/#nodes")
	p.fill("[name=user]", "member@blue")
	p.fill("[name=password]", keystonetest.Password)
	p.fill("[name=project]", "red"+kb.Enter)
	p.sees("[role=alert]", "no role in this scope")
	p.audit("sign-in with Keystone")
	p.fill("[name=project]", "blue"+kb.Enter)
	p.sees("#connection", "live")
	p.sees("#total", "1 node")
	assert.NotRegexp(t, "gAAAAA|"+keystonetest.Password, eval[string](p, "document.cookie + JSON.stringify([localStorage, sessionStorage])"))
	p.sees("header button", "^member@blue · member$")
	p.signOut()

	p.fill("[name=user]", "reader@system")
	eval[bool](p, `Object.assign($("[name=system]"), { value: "all" }).dispatchEvent(new Event("change"))`)
	p.until(`!$("[name=project]")`)
	p.fill("[name=password]", keystonetest.Password+kb.Enter)
	p.sees("#total", "2 nodes")
}

// A3. Another port of the same host is the hardest case, because the browser sends even a SameSite cookie there.
func TestPagesOfOtherOriginsGetNothing(t *testing.T) {
	const attempt = `fetch("%[1]s/v1/nodes", { method: "POST", mode: "no-cors", credentials: "include", body: '{"driver":"fake-hardware"}' })
		.catch(() => {}).then(() => new Promise(done => Object.assign(new WebSocket("%[1]s/v1/x/watch"), { onmessage: () => done(true), onclose: () => done(false) })))`
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "<!doctype html>") }))
	t.Cleanup(other.Close)
	for host, flags := range map[string][]string{"127.0.0.1": nil, "metal.test": withUsers(t)} {
		t.Run(host, func(t *testing.T) {
			s := newSite(t, 1, flags...)
			api := named(s.url(), host)
			own := browse(t, api+"/ui/")
			if flags != nil {
				own.signIn("admin")
			} else {
				own.newTab(named(api, "unknown.test")+"/ui/").sees("body", "api_hosts")
			}
			assert.False(t, eval[bool](own.newTab(named(other.URL, host)), attempt, api))
			assert.Empty(t, s.call("GET", "nodes", nil)["nodes"])
			assert.True(t, eval[bool](own, attempt, api), "the same script works in the dashboard")
			assert.Len(t, s.call("GET", "nodes", nil)["nodes"], 1)
		})
	}
}
