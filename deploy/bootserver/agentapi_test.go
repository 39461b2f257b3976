// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"context"
	"errors"
	"net"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/deploy/boot"
	"ferrite/node"
)

func TestAScriptNamesAnAPIThatItsMachineReaches(t *testing.T) {
	listed := func(context.Context) (string, error) { return "https://cloud/baremetal/v1", nil }
	down := func(context.Context) (string, error) { return "", errors.New("no answer") }
	for _, row := range []struct {
		api     string
		catalog func(context.Context) (string, error)
		asked   string
		want    string
	}{
		{"http://api", nil, "192.0.2.1", "ipa-api-url=http://api "},
		{"http://[::]:6385", nil, "192.0.2.1:6386", "ipa-api-url=http://192.0.2.1:6385 "},
		{"https://0.0.0.0,http://b", nil, "[fd00::1]:6386", "ipa-api-url=https://[fd00::1],http://b "},
		{"http://[::]:6385", nil, "0.0.0.0:6386", "ipa-api-url=http://127.0.0.1:6385 "},
		{"http://[::]:6385", listed, "boot", "ipa-api-url=https://cloud/baremetal "},
		{"http://[::]:6385", down, "boot", "ipa-api-url=http://boot:6385 "},
		{"", down, "boot", "set agent_api_url"},
	} {
		r := newRig(t, waiting(node.CleanWait, ""))
		r.API = row.api
		r.CatalogAPI = row.catalog

		assert.Contains(t, r.get("http://"+row.asked+"/boot/mac/"+mac).Body.String(), row.want)
	}
}

func TestACDNamesNoWildcard(t *testing.T) {
	n := waiting(node.CleanWait, "token")
	for bootURL, host := range map[string]string{"http://boot:6386": "boot", "http://0.0.0.0:6386": "192.0.2.1"} {
		cfg := Config{API: "http://[::]:6385", URL: bootURL, BMCURL: "http://[::]:6386"}
		s := &Server{Config: cfg.WithoutWildcards(), Addr: &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 6386}, Keys: keys("k")}

		p, err := s.params(t.Context(), n, true, boot.Client{})
		require.NoError(t, err)
		assert.Equal(t, "http://"+host+":6385", p.API)
		assert.Contains(t, p.Inspection, p.API)

		cd, err := s.ISOURL(inUse(), "127.0.0.1")
		require.NoError(t, err)
		assert.Contains(t, cd, "http://"+host+":6386/")
	}
}

func TestIronicsFirstScriptLeadsToOurs(t *testing.T) {
	assert.Equal(t, "/boot/ipxe", newRig(t, nil).get("/boot.ipxe").Header().Get("Location"))
}
