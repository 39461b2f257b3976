// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTheAPIAnswersAtItsSocket(t *testing.T) {
	dir, err := os.MkdirTemp("", "api") // a socket's path must be short
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })

	for name, port := range map[string]string{"alone": "", "both": "127.0.0.1:0"} {
		cfg := settings(t)
		cfg.APIListen = port
		cfg.APISocket.Path = filepath.Join(dir, name)
		c := start(t, cfg)
		require.NoError(t, c.Alive(t.Context()))
		assert.Equal(t, port == "", len(c.listeners) == 1)

		dial := func(context.Context, string, string) (net.Conn, error) { return net.Dial("unix", cfg.APISocket.Path) }
		proxy := http.Client{Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
		r, err := proxy.Get("http://localhost/v1/nodes")
		require.NoError(t, err)
		require.NoError(t, r.Body.Close())
		assert.Equal(t, http.StatusOK, r.StatusCode)
	}
}

func TestTheCatalogReplacesOnlyAnAddressThatCannotWork(t *testing.T) {
	for name, row := range map[string]struct {
		listen, public, named string
		preferred, asks       bool
	}{
		"a wildcard":            {listen: "0.0.0.0:6385", asks: true},
		"no host":               {listen: ":6385", asks: true},
		"loopback":              {listen: "[::1]:6385", asks: true},
		"localhost":             {listen: "localhost:6385", asks: true},
		"only a socket":         {asks: true},
		"an address":            {listen: "192.0.2.1:6385"},
		"public_endpoint":       {listen: ":6385", public: "https://api"},
		"the site's preference": {listen: ":6385", public: "https://api", preferred: true, asks: true},
		"agent_api_url":         {listen: ":6385", named: "https://api", preferred: true},
	} {
		cfg := Config{AuthStrategy: "keystone", APIListen: row.listen, PublicEndpoint: row.public}
		cfg.Boot.Listen = ":6386"
		cfg.Boot.API = row.named
		cfg.Catalog.Account.AuthURL = "http://keystone"
		cfg.Catalog.Preferred = row.preferred

		assert.Equal(t, row.asks, cfg.asksCatalog(), name)
	}
}
