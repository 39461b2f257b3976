// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"ferrite/cluster/conductor"
	"ferrite/httpapi/sso"
	"ferrite/internal/host/doctor"
	"ferrite/internal/text/prose"
)

const areaCompany doctor.Area = "sign-in"

// company checks the issuers of the company sign-in, their clocks, the client and the redirect address.
func (e *examination) company() {
	s := e.cfg.Company
	if !e.valid || s.Issuer == "" {
		return
	}
	c, err := sso.New(s)
	if err != nil {
		return // the check of the settings reports it
	}
	defer c.Close()
	if d, ok := e.issuer(c, s.Issuer); ok && s.ClientID != "" {
		e.add(flowsOf(d, d.DeviceFlow && c.IgnoresDeviceSecret(e.ctx)))
		e.signInClient(c)
	}
	others, err := conductor.CompanyIssuers(s)
	if errors.Is(err, fs.ErrNotExist) { // the check of the files reports other errors
		e.add(areaCompany.Fail("rules", s.RolesFile+" is missing, so no user of the issuer has a role", "the file of oidc.roles_file", "write the rules (docs/guides/SIGN-IN.md)"))
	}
	for _, url := range slices.DeleteFunc(others, func(url string) bool { return url == s.Issuer }) {
		e.issuer(c, url)
	}
}

// issuer reports whether an issuer answers, and checks its clock.
func (e *examination) issuer(c *sso.Client, url string) (sso.Description, bool) {
	d, err := c.Describe(e.ctx, url)
	if err != nil {
		found := err.Error()
		if details := errors.Unwrap(err); details != nil {
			found = url + ": " + details.Error()
		}
		e.add(areaCompany.Fail("issuer", found, "an issuer that describes itself at /.well-known/openid-configuration, under exactly this URL",
			"correct the URL or the network to it; oidc.cafile names a private authority. After a 401 or 403, let the issuer show its description and keys without a login (docs/guides/SIGN-IN.md)"))
		return d, false
	}
	e.add(areaCompany.OK("issuer", "%s publishes %s", url, prose.Count(d.Keys, "key")), clockOf(url, d))
	return d, true
}

func clockOf(url string, d sso.Description) doctor.Finding {
	const check, wanted, do = "clock", "clocks that agree within a few seconds", "run NTP on this host and on the issuer's"
	found := fmt.Sprintf("the clocks of %s and of this host differ by %s", url, d.Ahead.Abs())
	switch {
	case !d.StatesTime:
		return areaCompany.Warn(check, url+" sends no header Date, so its clock is not known", wanted, do)
	case d.Ahead.Abs() > sso.ClockLeeway:
		return areaCompany.Fail(check, found+", so tokens seem expired or not valid yet", wanted, do)
	case d.Ahead.Abs() > 10*time.Second:
		return areaCompany.Warn(check, found, wanted, do)
	default:
		return areaCompany.OK(check, "%s", found)
	}
}

func flowsOf(d sso.Description, ignoresSecret bool) doctor.Finding {
	switch {
	case d.RefusesS256:
		return areaCompany.Warn("flows", "the issuer does not list S256 among its methods of PKCE", "PKCE with S256", "enable it at the issuer")
	case !d.DeviceFlow:
		return areaCompany.Warn("flows", `the issuer does not offer the device flow, so "ferrite login" cannot work`, "a device_authorization_endpoint",
			"enable it at the issuer, or let users create API tokens on the dashboard")
	case ignoresSecret:
		return areaCompany.Warn("flows", `the issuer begins a device flow without the client's secret, so "ferrite login" may end with invalid_client, as it does with Dex`,
			"a public client for the device flow", "register one, and name it in oidc.device_client_id (docs/guides/SIGN-IN.md)")
	default:
		return areaCompany.OK("flows", "the issuer offers the device flow")
	}
}

// signInClient asks the issuer whether it knows the redirect address and the client's secret. Nobody is signed in.
func (e *examination) signInClient(c *sso.Client) {
	const check = "redirect"
	redirect := sso.Redirect(cmp.Or(e.cfg.PublicEndpoint, e.api.Base.String()))
	register := "register exactly " + redirect + " as a redirect address of the client " + c.ClientID
	if e.cfg.PublicEndpoint == "" {
		register += "; if browsers use another address, set public_endpoint to it"
	}
	verdict, _ := c.ProbeRedirect(e.ctx, redirect) // an error leaves it unclear
	switch {
	case verdict == sso.Refused:
		e.add(areaCompany.Fail(check, "the issuer does not know the client or its address "+redirect, "an address that the issuer knows", register))
	case verdict == sso.Unclear:
		e.add(areaCompany.Warn(check, "the issuer's answer does not show whether it knows "+redirect, "an address that the issuer knows", register+", and try it in a browser"))
	case sso.CheckURL(redirect) != nil:
		e.add(areaCompany.Warn(check, redirect+" is not encrypted, so others can read sessions", "https", "set api_tls_cert or api_tls_auto, or public_endpoint for a proxy with TLS"))
	default:
		e.add(areaCompany.OK(check, "the issuer sends browsers back to %s", redirect))
	}
	switch c.ProbeClient(e.ctx, redirect) {
	case sso.Refused:
		e.add(areaCompany.Fail("client", "the issuer refuses the client "+c.ClientID+" or its secret", "a client that may use the authorization code flow",
			"correct oidc.client_id and oidc.client_secret; the secret may have expired"))
	case sso.Accepted:
		e.add(areaCompany.OK("client", "the issuer does not refuse the client %s or its secret", c.ClientID))
	case sso.Unclear: // issuers may answer a wrong code as they like
	}
}
