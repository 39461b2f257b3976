// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"net"
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
	"ferrite/httpapi/web"
)

const firefox = "User-Agent: Mozilla/5.0 (X11; Linux x86_64) Gecko/20100101 Firefox/140.0"

// A3.
func TestForeignPagesAreRefused(t *testing.T) {
	t.Parallel()
	const body = `{"driver":"fake-hardware"}`
	closed := newAccounts(t).conductor(t, "key")
	for credentials, w := range map[string]*world{"Cookie: none=1": newWorld(t), closed.session("ann"): closed, basic("ann", "secret"): closed} {
		before := w.store.Applied()
		for _, from := range []string{"Origin: http://other.example", "Origin: http://h:8080", "Origin: null", "Sec-Fetch-Site: cross-site", "Sec-Fetch-Site: same-site"} {
			w.want(403, "POST", "/v1/nodes", body, firefox, credentials, from)
			w.want(403, "GET", "/nodes", "", firefox, credentials, from)
			w.want(403, "GET", "/v1/x/watch", "", firefox, credentials, from, "Upgrade: websocket")
			w.want(403, "POST", "/v1/continue_inspection", "{}", firefox, from)
			w.want(200, "GET", "/v1", "", firefox, from)
			assert.Empty(t, w.want(200, "OPTIONS", "/v1/nodes", "", from).Header.Get("Access-Control-Allow-Origin"))
		}
		assert.Equal(t, before, w.store.Applied())
		w.want(201, "POST", "/v1/nodes", body, firefox, credentials, "Origin: http://h:6385")
		w.want(201, "POST", "/v1/nodes", body, firefox, credentials, "Origin: https://proxy.example", "Sec-Fetch-Site: same-origin")
		w.want(201, "POST", "/v1/nodes", body, firefox, credentials, "Origin: http://proxy.example", "X-Forwarded-Host: proxy.example, inner")
	}
	closed.want(201, "POST", "/v1/nodes", body, basic("ann", "secret"), "Origin: http://program.example")
	proxied := newWorld(t, func(c *httpapi.Config) { c.PublicEndpoint = "https://proxy.example:443/metal/v1" })
	proxied.want(201, "POST", "/v1/nodes", body, firefox, "Origin: https://proxy.example")
}

// onLoopback sends the world's requests, which name the host h, over TCP.
func (w *world) onLoopback() *world {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(w.t, err)
	go func() { _ = w.api.Serve(ln) }()
	w.http.Transport = &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) { return net.Dial("tcp", ln.Addr().String()) }}
	return w
}

func TestForeignNamesForLoopbackAreRefusedToBrowsersOnly(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(c *httpapi.Config) { c.Metrics = http.NotFoundHandler() }).onLoopback()
	for _, browser := range []string{firefox, "Origin: http://h:6385", "Sec-Fetch-Site: same-origin", "Accept-Language: en"} {
		assert.Contains(t, w.want(403, "GET", "/v1/nodes", "", browser, basic("any", "thing"), "X-Forwarded-Host: localhost").text, "api_hosts")
		w.want(403, "GET", "/metrics", "", browser)
	}
	w.want(200, "GET", "/v1/nodes", "")
	w.want(200, "GET", "/v1/nodes", "", "User-Agent: Mozilla/5.0 (Windows NT 10.0) PowerShell/7.4")
	w.want(200, "GET", "/v1/nodes", "", "User-Agent: node", "Accept-Language: *", "Sec-Fetch-Mode: cors")

	w = newWorld(t, func(c *httpapi.Config) { c.Hosts, c.PublicEndpoint = []string{"H"}, "https://proxy.example/metal" }).onLoopback()
	for host, status := range map[string]int{"": 200, "localhost:1": 200, "[::1]:1": 200, "proxy.example": 200, "localhost.other.example": 403} {
		w.want(status, "GET", "/v1/nodes", "", firefox, "X-Forwarded-Host: "+host)
	}
}

func TestDashboardFilesNeedNoCredentials(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(c *httpapi.Config) { c.Dashboard, c.HtpasswdFile = web.File, newAccounts(t).users })
	assert.Equal(t, "ui/", w.want(302, "GET", "/ui", "").Header.Get("Location"))
	page := w.want(200, "GET", "/ui/", "", "Sec-Fetch-Site: cross-site")
	assert.Contains(t, page.text, "<script")
	assert.Contains(t, page.Header.Get("Content-Security-Policy"), "frame-ancestors 'none'")
	assert.Empty(t, w.want(200, "HEAD", "/ui/", "").text)
	w.want(405, "POST", "/ui/", "{}")
	w.want(404, "GET", "/ui/../v1/nodes", "")
	w.want(401, "GET", "/uix", "")
}
