// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/clusterkey"
)

// createToken fills the open dialog, and returns the token that the next one shows.
func (p *tab) createToken(name, role string) string {
	p.t.Helper()
	p.choose("role", role)
	p.fill("[name=name]", name+kb.Enter)
	p.sees("dialog .secret", ".")
	return eval[string](p, `$(".secret").innerText`)
}

func TestTokensFromCreationToARestore(t *testing.T) {
	key, roles := writeFile(t, "key", clusterkey.New()), writeFile(t, "roles", "operator:operator\nadmin:admin\n")
	flags := append(withUsers(t), "--cluster-key-file", key, "--roles-file", roles)
	s := newSite(t, 1, flags...)
	s.call("POST", "x/tokens", map[string]any{"name": "metal3", "role": "admin"})
	front := newProxy(t, httptest.NewServer, s.url()) // without HTTPS, the browser has no navigator.clipboard
	p := browse(t, front.url+"/ui/").signIn("operator")
	p.click("operator · operator")
	p.click("API tokens")
	p.sees("main", "There are no tokens")

	p.click("Create a token")
	p.sees("[name=role]", `^reader\noperator$`)
	assert.Equal(t, 2, eval[int](p, `$("[name=role]").length`))
	p.fill("[name=name]", "no spaces"+kb.Enter)
	p.sees("dialog [role=alert]", "Invalid name")
	p.fill("[name=project]", markup)
	p.choose("days", "30 days")
	p.auditOnPhone("token-form")
	token := p.createToken("ci.json", "operator")
	p.press(kb.Enter)
	p.sees("dialog [role=status]", "Copied")
	p.auditOnPhone("token-secret")
	p.click("Close")
	s.accepts(token, "token:ci.json operator")
	p.sees("li.card", `ci.json\s+active[^]*`+regexp.QuoteMeta(markup))
	assert.NotContains(t, eval[string](p, "document.body.innerHTML + location + JSON.stringify([localStorage, sessionStorage, history.state])"), token)
	assert.InDelta(t, 30, eval[float64](p, `(Date.parse($$("dt").find(e => e.innerText === "Expires").nextSibling.innerText) - Date.now()) / 864e5`), 0.1)

	backup, restored, admin := filepath.Join(t.TempDir(), "backup"), t.TempDir(), newShell(t, s.url())
	admin.run("backup", backup, "--user", "admin", "--password-file", writeFile(t, "password", password))
	p.click("Revoke")
	p.sees("dialog", "cannot be undone")
	s.accepts(token, "token:ci.json operator")
	p.click("Revoke token")
	p.sees("main", "There are no tokens")
	s.refuses(token, "revoked")

	s.conductors[0].kill()
	require.NoError(t, os.WriteFile(roles, []byte("operator:reader\nadmin:admin\n"), 0o600))
	admin.run("restore", backup, "--name", "c1", "--data-dir", restored, "--cluster-key-file", key)
	s = newSite(t, 1, append(flags, "--data-dir", restored)...)
	front.route(s.url())
	p.do(chromedp.Reload())
	p.signIn("operator")                                                         // a restore ends all sessions
	p.sees("li.card", `ci.json\s+unconfirmed\s+Revoke[^]*may have been revoked`) // only an admin has the button Confirm
	p.signOut()
	p.signIn("admin")
	p.click("Confirm")
	p.sees("dialog .error", "may have been revoked after the restored data was saved")
	p.audit("token-confirm")
	s.refuses(token, "restored")
	p.fill("[name=typed_name]", "ci.json"+kb.Enter)
	p.sees("li.card", `ci.json\s+active[^]*operator, now only reader`)
	p.sees("li.card", `metal3\s+unconfirmed`)
	s.accepts(token, "token:ci.json reader")
	p.audit("tokens")
	p.auditOnPhone("tokens")
	p.visit("jobs")
	p.visit("tokens")
	p.sees("li.card", `ci.json[^]*Last used\s+\w+ \d\d \d{4}`)
}
