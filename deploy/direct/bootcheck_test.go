// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestAGetIsBelievedOverAHead(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(map[string]int{"HEAD/there": 404, "GET/there": 200, "HEAD/gone": 405, "GET/gone": 404}[r.Method+r.URL.Path])
	}))
	defer server.Close()
	require.NoError(t, new(sources).find(t.Context(), node.File{Key: "kernel", Value: server.URL + "/there"}))
	require.ErrorContains(t, new(sources).find(t.Context(), node.File{Key: "kernel", Value: server.URL + "/gone"}), "404")
}

func TestAProxyNeedsNoScheme(t *testing.T) {
	info, err := proxyInfo(&node.Node{DriverInfo: map[string]any{"image_http_proxy": "proxy.example:3128", "image_https_proxy": "socks5://p:1080"}})
	require.NoError(t, err)
	require.Equal(t, map[string]any{"http": "http://proxy.example:3128", "https": "socks5://p:1080"}, info["proxies"])
	for _, bad := range []any{3128.0, "proxy example", "proxy.example:port"} {
		_, err = proxyInfo(&node.Node{DriverInfo: map[string]any{"image_http_proxy": bad}})
		require.ErrorContains(t, err, "image_http_proxy", bad)
	}
}

func TestAnISOImageIsAURLOrTheAddressOfAShare(t *testing.T) {
	for _, good := range []string{"https://h/a.iso", "file:///srv/a.iso", "nfs://h/a.iso", "//h/share/a.iso", "192.0.2.1:/export/a.iso", `\\h\share\a.iso`} {
		require.NoError(t, checkISO("deploy_iso", good))
	}
	for _, bad := range []string{"a.iso", "/srv/a.iso", "http:///a.iso", "file://srv/a.iso", "glance://ipa", "8a81759a-f29b-454b-8ab3-161c6ca1882c"} {
		require.ErrorContains(t, checkISO("deploy_iso", bad), bad)
	}
}
