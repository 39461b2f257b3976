// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi"
)

func TestLinksFollowAProxysTLSAlwaysAndItsAddressIfThatIsSet(t *testing.T) {
	t.Parallel()
	const proto, host = "X-Forwarded-Proto: https", "X-Forwarded-Host: outer.example:6385, inner"
	plain := newWorld(t)
	proxied := newWorld(t, func(c *httpapi.Config) { c.Proxy.Headers, c.PublicEndpoint = true, "https://public.example" })
	for _, w := range []*world{plain, proxied} {
		w.create(`{"driver":"fake-hardware"}`)
	}
	for base, headers := range map[string][]string{
		"https://public.example":      {"X-Forwarded-Proto: gopher", "X-Forwarded-Host: a/b", "X-Forwarded-Prefix: @a"},
		"https://h:6385":              {proto},
		"https://outer.example:6385":  {proto, host},
		"https://h:6385/baremetal":    {proto, "X-Forwarded-Prefix: /baremetal/"},
		"https://[2001:db8::1]:16385": {host, `Forwarded: for=192.0.2.1;Proto=https;host="[2001:db8::1]:16385", proto=http`},
	} {
		page := proxied.want(200, "GET", "/v1/nodes?limit=1", "", headers...)
		assert.Contains(t, page.get("next"), base+"/v1/nodes?")
		assert.Contains(t, page.text, `"href":"`+base+"/v1/nodes/", "no cached link is for another address")

		own := "https://h:6385/v1/nodes?"
		if base == "https://public.example" { // its headers are malformed
			own = "http://h:6385/v1/nodes?"
		}
		assert.Contains(t, plain.want(200, "GET", "/v1/nodes?limit=1", "", headers...).get("next"), own)
	}
}

func TestHealthcheckNeedsNoCredentials(t *testing.T) {
	t.Parallel()
	newCloud(t).want(401, "GET", "/healthcheck", "")
	c := newCloud(t, func(c *httpapi.Config) { c.Proxy.Healthcheck = true })
	c.want(200, "GET", "/healthcheck", "")
	c.want(204, "HEAD", "/healthcheck/", "")
	assert.Equal(t, false, c.want(200, "GET", "/healthcheck", "", "Accept: application/json").get("detailed"))
	c.want(401, "GET", "/healthchecks", "")
}
