// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"bytes"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/valyala/fasthttp"

	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// CheckSite refuses requests that a page of another site makes through a user's browser (A3). The browser lends such a page its
// cookie, its cached Basic password and its access to loopback. base is the API's own URL.
func (s *Strategy) CheckSite(ctx *fasthttp.RequestCtx, base string) error {
	if s.explicit(&ctx.Request.Header) {
		return nil // the sender knows the credentials
	}
	if err := CheckOrigin(ctx, base); err != nil {
		return err
	}
	return s.CheckHost(ctx)
}

// fromBrowser recognizes browsers. They send Sec-Fetch headers only over HTTPS and to localhost, but all of them name Gecko as their
// engine or its model. Firefox lets a script replace that name, so Accept-Language counts too, except from Node's fetch.
func fromBrowser(h *fasthttp.RequestHeader) bool {
	return len(h.PeekCanonical([]byte("Sec-Fetch-Site"))) > 0 || bytes.Contains(h.UserAgent(), []byte("Gecko")) ||
		len(h.PeekCanonical([]byte("Accept-Language"))) > 0 && len(h.PeekCanonical([]byte("Sec-Fetch-Mode"))) == 0
}

// CheckOrigin refuses a request whose headers say that it comes from a page of another origin.
func CheckOrigin(ctx *fasthttp.RequestCtx, base string) error {
	h := &ctx.Request.Header
	origin := string(h.PeekCanonical([]byte("Origin")))
	switch site := h.PeekCanonical([]byte("Sec-Fetch-Site")); {
	case string(site) == "same-origin", string(site) == "none", len(site) == 0 && (origin == "" || isOwnOrigin(ctx, base, origin)):
		return nil
	case origin == "":
		origin = string(site)
	}
	return refuse(node.Forbidden, "Pages of other sites may not use this API: wanted the origin %s, found %q. "+
		"Behind a proxy, pass the Host header on or set public_endpoint.", base, wire.Shown(origin))
}

// isOwnOrigin may trust X-Forwarded-Host: a foreign page cannot set it without a CORS preflight, which the API never grants.
func isOwnOrigin(ctx *fasthttp.RequestCtx, base, origin string) bool {
	host := hostOf(origin)
	return host != "" && (strings.EqualFold(host, string(ctx.Host())) || strings.EqualFold(host, forwardedHost(ctx)) || strings.EqualFold(host, hostOf(base)))
}

// CheckHost prevents DNS rebinding: a site that points its own name at 127.0.0.1 passes the origin check, and without users nothing
// else would stop it. Programs may use any name.
func (s *Strategy) CheckHost(ctx *fasthttp.RequestCtx) error {
	h := &ctx.Request.Header
	if s.Required || len(h.PeekCanonical([]byte("Origin"))) == 0 && !fromBrowser(h) || !ctx.LocalIP().IsLoopback() {
		return nil
	}
	for _, host := range []string{string(ctx.Host()), forwardedHost(ctx)} {
		if name := withoutPort(host); name != "" && !s.isOwnName(name) {
			return refuse(node.Forbidden, "Without users, a browser must reach this conductor by a known name: wanted an IP address, localhost "+
				"or a name in api_hosts, found %q.", wire.Shown(name))
		}
	}
	return nil
}

func (s *Strategy) isOwnName(name string) bool {
	if _, err := netip.ParseAddr(name); err == nil {
		return true
	}
	return slices.ContainsFunc(s.hosts, func(host string) bool { return strings.EqualFold(withoutPort(host), name) })
}

// forwardedHost is the host that the browser asked the outermost proxy for, or "".
func forwardedHost(ctx *fasthttp.RequestCtx) string {
	first, _, _ := strings.Cut(string(ctx.Request.Header.Peek("X-Forwarded-Host")), ",")
	return strings.TrimSpace(first)
}

// hostOf returns a URL's host as browsers write it, without the default port of its scheme.
func hostOf(address string) string {
	u, err := url.Parse(address)
	switch {
	case err != nil:
		return ""
	case u.Scheme == "https":
		return strings.TrimSuffix(u.Host, ":443")
	}
	return strings.TrimSuffix(u.Host, ":80")
}

func withoutPort(host string) string { return (&url.URL{Host: host}).Hostname() }
