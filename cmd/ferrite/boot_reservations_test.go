// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/testkit/slow"
	"ferrite/node/inventory/hostaddr"
)

func TestReservationsLeaveOutWhatIsContested(t *testing.T) {
	const mac = "52:54:00:00:00:0"
	var nodes []*client.Node
	var ports []*client.Port
	for _, n := range []struct{ name, ip, port string }{
		{"a", "192.0.2.9/24", "b"}, {"b", "2001:db8::7/64 192.0.2.7/24 192.0.2.8/24", "b"}, {"c", "192.0.2.5/24", "c"}, {"d", "192.0.2.5/24", "d"},
	} {
		c, err := hostaddr.Parse(hostaddr.Text{IP: n.ip})
		require.NoError(t, err)
		nodes = append(nodes, &client.Node{UUID: n.name, NetworkData: c.NetworkData(mac + n.port)})
		ports = append(ports, &client.Port{NodeUUID: n.name, Address: mac + n.name})
	}
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		assert.NoError(t, json.NewEncoder(w).Encode(map[string]any{"nodes": nodes, "ports": ports}))
	}))
	defer api.Close()

	out := succeeds(t, "boot dnsmasq --boot-url http://b --tftp 192.0.2.1 --reservations --api "+api.URL)

	lines := strings.Join(regexp.MustCompile(`(?m)^dhcp-host=.*\n`).FindAllString(out, -1), "")
	assert.Equal(t, "dhcp-host=52:54:00:00:00:0b,id:*,192.0.2.7 # b\n", lines)
	assert.Equal(t, []string{
		"warning: 192.0.2.9 is not reserved: a has no port 52:54:00:00:00:0b",
		"warning: 192.0.2.5 is not reserved: both c and d have it",
	}, regexp.MustCompile(`warning: .*`).FindAllString(out, -1))

	t.Run("dnsmasq reads them", func(t *testing.T) {
		slow.Test(t, "it needs dnsmasq")
		check := exec.Command("/usr/sbin/dnsmasq", "--test", "--conf-file=-")
		check.Stdin = strings.NewReader(lines)
		out, err := check.CombinedOutput()
		require.NoError(t, err, "%s", out)
	})
}
