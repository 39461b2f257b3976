// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package urlhosts

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOnlyListedHostsPass(t *testing.T) {
	hosts := List{"Images.example", "*.cdn.example:443", "192.0.2.0/24", "[2001:db8::1]:8080"}
	require.NoError(t, hosts.Validate())
	for text, allowed := range map[string]bool{
		"http://images.example/a": true, "https://u:p@IMAGES.example.:8443/a": true, "https://a.b.cdn.example/a": true,
		"nfs://192.0.2.7/a": true, "http://[2001:db8:0::1]:8080/": true, "file:///srv/a": true, "4fe1": true, "quiet ks=http://other.example": true,
		"http://other.example/images.example": false, "http://images.example@other.example/": false, "http://images.example.other.example/": false,
		"http://a.cdn.example/a": false, "https://cdn.example/": false, "https://xcdn.example/": false, " HTTP://other.example": false,
		"http://198.51.100.7/": false, "http://[2001:db8::1]/": false, "http://images.example\\@other.example/": false, "http:///a": false,
	} {
		assert.Equal(t, allowed, hosts.Check(text) == nil, text)
		require.NoError(t, List{"*"}.Check(text))
	}
	require.NoError(t, List{"*"}.Validate())
	require.ErrorIs(t, List{}.Check("http://images.example/a"), ErrNotListed)
	for _, entry := range []string{"", "http://images.example", "images.example/a", "images.example:web", "a.*.example", "192.0.2.0/33"} {
		assert.Error(t, List{entry}.Validate(), entry)
	}
}

func TestARedirectDoesNotLeaveTheListOrPassOnASignature(t *testing.T) {
	referers := make(chan string, 8)
	end := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { referers <- r.Referer() }))
	defer end.Close()
	start := httptest.NewServer(http.RedirectHandler(end.URL, http.StatusFound))
	defer start.Close()
	get := func(hosts ...string) error {
		a, err := (&http.Client{CheckRedirect: List(hosts).CheckRedirect}).Get(start.URL + "/?sig=hush")
		if err == nil {
			err = a.Body.Close()
		}
		return err
	}
	require.ErrorIs(t, get(start.Listener.Addr().String()), ErrNotListed)
	require.Empty(t, referers)
	for _, hosts := range [][]string{nil, {"*"}, {"127.0.0.1"}, {"images.example"}} { // with the last list the URL is the operator's
		require.NoError(t, get(hosts...))
		assert.Empty(t, <-referers)
	}
}
