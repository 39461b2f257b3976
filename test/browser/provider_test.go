// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"encoding/json"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
	"golang.org/x/oauth2/clientcredentials"

	"ferrite/internal/host/launch/launchtest"
	"ferrite/internal/testkit/testwait"
)

const (
	providerPackage = "oidc-provider@9.16.1"
	clientSecret    = "a secret: with+signs/that%need=escapes&"
	companyButton   = "Sign in with your company account"

	companyRoles = `roles:
- {group: metal-admins, role: admin}
- {group: team-a, role: operator, project: team-a}
- {group: team-b, role: reader, project: team-b}
- {claims: {client_id: pipeline}, role: reader}
`
)

// providerSettings is what testdata/provider.mjs reads.
type providerSettings struct {
	Issuer     string              `json:"issuer"`
	Secret     string              `json:"secret"`
	Redirects  []string            `json:"redirects"`
	Groups     map[string][]string `json:"groups"`              // by user
	NoUserInfo bool                `json:"noUserInfo"`          // groups are in the ID token; else they are only in userinfo
	Algorithm  string              `json:"algorithm,omitempty"` // of the confidential client's ID tokens
}

// provider is a process of npm's oidc-provider, an OpenID Connect issuer that we did not write.
type provider struct {
	providerSettings
	t    *testing.T
	stop func()
}

// newProvider only chooses an address: conductors need that, and the provider then needs theirs.
func newProvider(t *testing.T) *provider {
	return &provider{t: t, stop: func() {}, providerSettings: providerSettings{
		Issuer: "http://" + freeAddress(t), Secret: clientSecret,
		Groups: map[string][]string{"ann": {"staff", "metal-admins"}, "bob": {"team-a", "team-b"}, "eve": {markup}},
	}}
}

// flags returns the settings of a conductor with local users and one of the provider's clients.
func (o *provider) flags(clientID string, more ...string) []string {
	flags := append(withUsers(o.t), "--oidc-issuer", o.Issuer, "--oidc-client-id", clientID, "--oidc-roles-file", writeFile(o.t, "roles.yaml", companyRoles))
	if clientID == "confidential" {
		flags = append(flags, "--oidc-client-secret", clientSecret)
	}
	return append(flags, more...)
}

// installProvider returns a folder in the user's cache that has the package.
func installProvider(t *testing.T) string {
	cache, err := os.UserCacheDir()
	require.NoError(t, err)
	dir := filepath.Join(cache, "ferrite-tests", providerPackage)
	if _, err := os.Stat(filepath.Join(dir, "package-lock.json")); err != nil { // npm writes it last
		require.NoError(t, os.MkdirAll(dir, 0o700))
		out, err := exec.Command("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--save-exact", "--prefix", dir, providerPackage).CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	return dir
}

// start starts the provider with a new key, in place of the running one.
func (o *provider) start() {
	o.stop()
	source, err := os.ReadFile("../../httpapi/web/testdata/provider.mjs")
	require.NoError(o.t, err)
	settings, err := json.Marshal(o.providerSettings)
	require.NoError(o.t, err)
	cmd := exec.Command("node", "--input-type=module", "--eval", string(source))
	cmd.Dir, cmd.Env = installProvider(o.t), []string{"PROVIDER=" + string(settings)}
	o.stop = launchtest.Start(o.t, "the provider", cmd, logShown).Kill
	testwait.Within(o.t, patience, "the provider serves", func() bool {
		r, err := http.Get(o.Issuer + "/jwks")
		return err == nil && r.Body.Close() == nil
	})
}

// accessToken gets a JSON Web Token by client credentials. testdata/provider.mjs lists the resources.
func (o *provider) accessToken(resource string) string {
	pipeline := clientcredentials.Config{ClientID: "pipeline", ClientSecret: clientSecret, TokenURL: o.Issuer + "/token", EndpointParams: url.Values{"resource": {resource}}}
	token, err := pipeline.Token(o.t.Context())
	require.NoError(o.t, err)
	return token.AccessToken
}

// admit goes through the provider's pages as a user. The provider then forgets the user, so that the next sign-in may be another's.
func (o *provider) admit(p *tab, user string) {
	o.t.Helper()
	p.fill("[name=login]", user)
	p.fill("[name=password]", "any"+kb.Enter)
	p.click("Continue")
	p.until(`!location.pathname.startsWith("/interaction/")`)
	_, err := chromedp.Call(p.ctx, network.DeleteCookies, network.DeleteCookiesParams{Name: "_session", URL: o.Issuer})
	require.NoError(o.t, err)
}

// signIn presses the company's button, and goes through the provider's pages.
func (o *provider) signIn(p *tab, user string) {
	o.t.Helper()
	p.click(companyButton)
	o.admit(p, user)
}
