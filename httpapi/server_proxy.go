// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"net/http"
	"regexp"
	"strings"

	"github.com/valyala/fasthttp"
)

// Proxy holds the settings for a proxy or balancer in front of the API.
type Proxy struct {
	Headers     bool `setting:"oslo_middleware.enable_proxy_headers_parsing"`
	Healthcheck bool `setting:"healthcheck.enabled"`
}

// base returns the URL prefix of links. As in Ironic, a proxy's headers come before public_endpoint, which can name only one of the
// proxy's addresses.
func (s *Server) base(ctx *fasthttp.RequestCtx) string {
	var asked address
	if s.cfg.Proxy.Headers {
		asked = forwardedAddress(&ctx.Request.Header)
	}
	if s.cfg.PublicEndpoint != "" && asked == (address{}) {
		return strings.TrimSuffix(strings.TrimSuffix(s.cfg.PublicEndpoint, "/"), "/v1")
	}
	scheme := "http"
	if s.cfg.TLS != nil || ctx.IsTLS() || cameByTLS(&ctx.Request.Header) {
		scheme = "https"
	}
	host := cmp.Or(asked.host, string(ctx.Host()))
	if host == "" {
		host = ctx.LocalAddr().String()
	}
	return cmp.Or(asked.scheme, scheme) + "://" + host + asked.prefix
}

// cameByTLS reports whether a proxy says that it has ended TLS. That needs no trust: a false claim only gives its sender stricter links.
func cameByTLS(h *fasthttp.RequestHeader) bool {
	proxied := len(h.PeekCanonical([]byte("X-Forwarded-Proto"))) > 0 || len(h.PeekCanonical([]byte("Forwarded"))) > 0
	return proxied && forwardedAddress(h).scheme == "https"
}

// address is where a client has sent its request, as far as a proxy reports it.
type address struct{ scheme, host, prefix string }

// A value of another form is ignored, so that a link stays a link to this API.
var (
	schemeForm = regexp.MustCompile(`^https?$`)
	hostForm   = regexp.MustCompile(`^[\w.:\[\]-]{1,260}$`)
	prefixForm = regexp.MustCompile(`^/[\w.~%/-]{1,255}$`)
)

// forwardedAddress reads the headers that oslo.middleware reads. Forwarded (RFC 7239) replaces the older ones for scheme and host.
func forwardedAddress(h *fasthttp.RequestHeader) address {
	outermost := func(name string) string { // each proxy appends its value to those of the ones before it
		first, _, _ := strings.Cut(string(h.Peek(name)), ",")
		return strings.TrimSpace(first)
	}
	scheme, host := outermost("X-Forwarded-Proto"), outermost("X-Forwarded-Host")
	if element := outermost("Forwarded"); element != "" {
		scheme, host = forwardedParameter(element, "proto"), forwardedParameter(element, "host")
	}
	return address{
		scheme: schemeForm.FindString(strings.ToLower(scheme)),
		host:   hostForm.FindString(host),
		prefix: strings.TrimRight(prefixForm.FindString(outermost("X-Forwarded-Prefix")), "/"),
	}
}

func forwardedParameter(element, name string) string {
	for parameter := range strings.SplitSeq(element, ";") {
		key, value, _ := strings.Cut(parameter, "=")
		if strings.EqualFold(strings.TrimSpace(key), name) {
			return strings.Trim(value, ` "`)
		}
	}
	return ""
}

// serveHealthcheck answers /healthcheck as Ironic does without backends: like /healthz, it only shows that the process answers.
func (s *Server) serveHealthcheck(ctx *fasthttp.RequestCtx) bool {
	if !s.cfg.Proxy.Healthcheck {
		return false
	}
	path := string(ctx.URI().PathOriginal())
	if path != "/healthcheck" && !strings.HasPrefix(path, "/healthcheck/") {
		return false
	}
	switch {
	case ctx.IsHead():
		ctx.SetStatusCode(http.StatusNoContent)
	case strings.Contains(string(ctx.Request.Header.Peek("Accept")), "application/json"):
		ctx.SetContentType("application/json")
		ctx.SetBodyString(`{"detailed": false, "reasons": []}`)
	default:
		ctx.SetContentType("text/plain; charset=utf-8")
	}
	return true
}
